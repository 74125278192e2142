#!/bin/sh
# Replaces pacemaker's Python script, which starts too slowly under emulation. The fencer only reads its metadata.
echo '<resource-agent name="fence_watchdog"><parameters><parameter name="plug"/></parameters>
<actions><action name="on"/><action name="off"/><action name="reboot"/><action name="metadata"/></actions></resource-agent>'
