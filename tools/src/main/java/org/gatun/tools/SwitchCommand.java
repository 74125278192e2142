package org.gatun.tools;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Describes {@code gatun switch} for the help text, the man page and shell completion. The launcher runs
 * {@code lib/switch.sh} for this command, because switching back must work without a JVM.
 */
@Command(
        name = "switch",
        description = {
            "Switches corosync.service on this node to Gatun, or back to C corosync. Run it on one node at a time.",
            "Runs the migration check, stops pacemaker and the other dependent units, replaces the engine, and starts "
                    + "them again once the node has rejoined the ring. If it does not rejoin, the previous engine "
                    + "is restored. A stopped unit stays stopped.",
            "On a node that runs Gatun, it restarts an engine whose files an upgrade has replaced.",
            "The exit status is 0 if the engine was switched, 1 if the switch was refused or failed, and 2 for a "
                    + "usage error."
        })
final class SwitchCommand {
    @Option(names = "--back", description = "Switch back to C corosync.")
    boolean isBack;

    @Option(
            names = "--force",
            description = "Continue if the migration check fails or the cluster would lose quorum. With --back, never "
                    + "return to Gatun. Does not override the checks for DLM, sbd and Proxmox VE HA.")
    boolean isForced;
}
