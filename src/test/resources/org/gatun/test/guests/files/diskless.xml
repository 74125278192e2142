<cib validate-with="pacemaker-3.0" admin_epoch="0" epoch="1" num_updates="0">
  <configuration>
    <crm_config>
      <cluster_property_set id="options">
        <nvpair id="watchdog-timeout" name="stonith-watchdog-timeout" value="30s"/>
        <!-- Node 1 starts alone, and does not have to wait for node 2. -->
        <nvpair id="startup-fencing" name="startup-fencing" value="false"/>
        <!-- Emulated guests always look overloaded, which would make pacemaker throttle itself. -->
        <nvpair id="load-threshold" name="load-threshold" value="1000%"/>
        <nvpair id="dc-deadtime" name="dc-deadtime" value="10s"/>
      </cluster_property_set>
    </crm_config>
    <nodes/>
    <resources>
      <primitive id="heartbeat" class="ocf" provider="test" type="heartbeat"/>
    </resources>
    <constraints>
      <rsc_location id="prefer-node2" rsc="heartbeat" node="node2" score="100"/>
    </constraints>
  </configuration>
  <status/>
</cib>
