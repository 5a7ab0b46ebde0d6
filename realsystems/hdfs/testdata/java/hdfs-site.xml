<configuration>
  <!-- Names, addresses and directories, which every installation sets. -->
  <property name="fs.defaultFS" value="hdfs://ns"/>
  <property name="dfs.nameservices" value="ns"/>
  <property name="dfs.nameservice.id" value="ns"/>
  <property name="dfs.ha.namenodes.ns" value="A,B"/>
  <property name="dfs.ha.namenode.id" value="${node}"/>
  <property name="dfs.namenode.rpc-address.ns.A" value="A:8020"/>
  <property name="dfs.namenode.rpc-address.ns.B" value="B:8020"/>
  <property name="dfs.namenode.http-address.ns.A" value="A:9870"/>
  <property name="dfs.namenode.http-address.ns.B" value="B:9870"/>
  <property name="dfs.namenode.name.dir" value="file://${user.dir}/data"/>
  <property name="dfs.namenode.shared.edits.dir" value="qjournal://J1:8485;J2:8485;J3:8485/ns"/>
  <property name="dfs.journalnode.rpc-address" value="${node}:8485"/>
  <property name="dfs.journalnode.http-address" value="${node}:8480"/>
  <property name="dfs.journalnode.edits.dir" value="${user.dir}/data"/>

  <!-- The engine leaves these out, and lists that among its differences. -->
  <property name="dfs.journalnode.enable.sync" value="false"/>
  <property name="dfs.ha.tail-edits.in-progress" value="false"/>
  <property name="dfs.ha.standby.checkpoints" value="false"/>

  <!-- Only the test causes failovers and rolls. The engine has both settings, and is run the same way. -->
  <property name="dfs.ha.automatic-failover.enabled" value="false"/>
  <property name="dfs.ha.log-roll.period" value="-1"/>

  <!-- These only save time. By default, Hadoop tries to reach a killed journal for 10 s per call, and closes a connection
       after 10 idle seconds. The next step is meant to begin after both. -->
  <property name="ipc.client.connect.max.retries" value="0"/>
  <property name="ipc.client.connection.maxidletime" value="0"/>
</configuration>
