<cib validate-with="pacemaker-3.0" admin_epoch="0" epoch="1" num_updates="0">
  <configuration>
    <crm_config>
      <cluster_property_set id="options">
        <nvpair id="stonith-timeout" name="stonith-timeout" value="300s"/>
        <!-- One guest may boot much later than the other. -->
        <nvpair id="startup-fencing" name="startup-fencing" value="false"/>
        <!-- Emulated guests always look overloaded, which would make pacemaker throttle itself. -->
        <nvpair id="load-threshold" name="load-threshold" value="1000%"/>
        <nvpair id="dc-deadtime" name="dc-deadtime" value="10s"/>
      </cluster_property_set>
    </crm_config>
    <nodes/>
    <resources>
      <primitive id="heartbeat" class="ocf" provider="test" type="heartbeat"/>
      <primitive id="fence" class="stonith" type="fence_disk">
        <instance_attributes id="fence-options">
          <nvpair id="fence-hosts" name="pcmk_host_list" value="node1 node2"/>
        </instance_attributes>
      </primitive>
    </resources>
    <constraints>
      <rsc_location id="prefer-node2" rsc="heartbeat" node="node2" score="100"/>
    </constraints>
  </configuration>
  <status/>
</cib>
