<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd"
         child.project.url.inherit.append.path="false">
  <modelVersion>4.0.0</modelVersion>
  <groupId>org.gatun</groupId>
  <artifactId>gatun</artifactId>
  <version>1.0.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>Gatun</name>
  <description>The Corosync Cluster Engine in Java: membership, quorum and totally ordered messaging</description>
  <inceptionYear>2026</inceptionYear>
  <licenses>
    <license>
      <name>BSD-3-Clause</name>
      <url>https://opensource.org/license/bsd-3-clause</url>
      <distribution>repo</distribution>
    </license>
  </licenses>
  <!-- bin/release sets the release.* properties from its options. -->
  <url>${release.url}</url>
  <developers><developer><name>${release.name}</name><email>${release.email}</email></developer></developers>
  <scm child.scm.url.inherit.append.path="false" child.scm.connection.inherit.append.path="false"
       child.scm.developerConnection.inherit.append.path="false">
    <url>${release.url}</url>
    <connection>scm:git:${release.url}</connection>
    <developerConnection>scm:git:${release.url}</developerConnection>
  </scm>
  <modules>
    <module>bom</module>
    <module>native-bindings</module>
    <module>ipc-shm</module>
    <module>engine</module>
    <module>sim</module>
    <module>client</module>
    <module>replica</module>
    <module>embedded</module>
    <module>coordination</module>
    <module>testkit</module>
    <module>examples</module>
    <module>tools</module>
    <module>bench</module>
    <module>src/test</module>
  </modules>
  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <!-- A fixed time for all jar entries makes the jars reproducible. -->
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <aeron.version>1.51.0</aeron.version>
    <aircompressor.version>3.16</aircompressor.version>
    <archunit.version>1.5.1</archunit.version>
    <awaitility.version>4.4.0</awaitility.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <disruptor.version>4.0.0</disruptor.version>
    <errorprone.version>2.54.0</errorprone.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <jackson.version>3.3.1</jackson.version>
    <jazzer.version>0.30.0</jazzer.version>
    <jcstress.version>0.16</jcstress.version>
    <jgroups.version>5.5.7.Final</jgroups.version>
    <jgroups-raft.version>1.1.4.Final</jgroups-raft.version>
    <jmh.version>1.37</jmh.version>
    <!-- From 1.10, jqwik restricts who may use it, and writes a notice about that to the test output. -->
    <jqwik.version>1.9.3</jqwik.version>
    <jspecify.version>1.0.1</jspecify.version>
    <junit.version>5.14.5</junit.version>
    <logback.version>1.6.10</logback.version>
    <micrometer.version>1.18.0</micrometer.version>
    <nullaway.version>0.14.4</nullaway.version>
    <opentest4j.version>1.3.0</opentest4j.version>
    <picocli.version>4.7.7</picocli.version>
    <prometheus.version>1.10.0</prometheus.version>
    <rocksdb.version>11.8.1</rocksdb.version>
    <slf4j.version>2.0.20</slf4j.version>
    <!-- The JUnit tag expression of the tests to run. The profiles "interop" and "full" select the other tiers. -->
    <tests.tags>!interop &amp; !full</tests.tags>
    <!-- The name of the tier, which tests can read from the system property gatun.tier. -->
    <tests.tier>default</tests.tier>
    <!-- Extra options for the JVMs that run tests. In short tests, C2 costs more CPU time than it saves. -->
    <tests.vm>-XX:TieredStopAtLevel=1 -XX:+UseSerialGC</tests.vm>
    <!-- The JVM option for JaCoCo's agent, set by the profile "coverage". -->
    <jacoco.agent/>
    <xz.version>1.13</xz.version>
  </properties>
  <dependencyManagement>
    <dependencies>
      <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><version>${logback.version}</version></dependency>
      <dependency><groupId>com.code-intelligence</groupId><artifactId>jazzer-junit</artifactId><version>${jazzer.version}</version><scope>test</scope></dependency>
      <dependency><groupId>com.lmax</groupId><artifactId>disruptor</artifactId><version>${disruptor.version}</version></dependency>
      <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><version>${archunit.version}</version><scope>test</scope></dependency>
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>${picocli.version}</version></dependency>
      <dependency><groupId>io.aeron</groupId><artifactId>aeron-driver</artifactId><version>${aeron.version}</version></dependency>
      <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-core</artifactId><version>${micrometer.version}</version></dependency>
      <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-exposition-textformats</artifactId><version>${prometheus.version}</version></dependency>
      <dependency><groupId>io.airlift</groupId><artifactId>aircompressor-v3</artifactId><version>${aircompressor.version}</version></dependency>
      <dependency><groupId>net.jqwik</groupId><artifactId>jqwik</artifactId><version>${jqwik.version}</version><scope>test</scope></dependency>
      <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><version>${awaitility.version}</version></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcprov-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
      <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId><version>${hdrhistogram.version}</version></dependency>
      <dependency><groupId>org.jfree</groupId><artifactId>jfreechart</artifactId><version>1.5.6</version></dependency>
      <dependency><groupId>org.jgroups</groupId><artifactId>jgroups</artifactId><version>${jgroups.version}</version></dependency>
      <dependency><groupId>org.jgroups</groupId><artifactId>jgroups-raft</artifactId><version>${jgroups-raft.version}</version></dependency>
      <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>${jspecify.version}</version></dependency>
      <dependency><groupId>org.junit</groupId><artifactId>junit-bom</artifactId><version>${junit.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><version>${junit.version}</version><scope>test</scope></dependency>
      <dependency><groupId>org.openjdk.jcstress</groupId><artifactId>jcstress-core</artifactId><version>${jcstress.version}</version></dependency>
      <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId><version>${jmh.version}</version></dependency>
      <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-generator-annprocess</artifactId><version>${jmh.version}</version></dependency>
      <dependency><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId><version>${rocksdb.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>org.tukaani</groupId><artifactId>xz</artifactId><version>${xz.version}</version></dependency>
      <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-core</artifactId><version>${jackson.version}</version></dependency>
      <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-databind</artifactId><version>${jackson.version}</version></dependency>
    </dependencies>
  </dependencyManagement>
  <build>
    <pluginManagement>
      <plugins>
        <plugin><artifactId>maven-clean-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.5.0</version>
          <configuration><propertiesEncoding>UTF-8</propertiesEncoding></configuration>
        </plugin>
        <plugin><artifactId>maven-install-plugin</artifactId><version>3.1.4</version></plugin>
        <plugin><artifactId>maven-jar-plugin</artifactId><version>3.5.1</version></plugin>
        <plugin><artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version></plugin>
        <!-- 3.8.0 needs Maven 3.9, but Debian 12 has 3.8. -->
        <plugin><groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId><version>3.5.1</version></plugin>
        <plugin>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.5.3</version>
          <configuration>
            <groups>${tests.tags}</groups>
            <useModulePath>false</useModulePath>
            <trimStackTrace>false</trimStackTrace>
            <!-- What tests print goes to target/surefire-reports/. Failures still appear on the console. -->
            <redirectTestOutputToFile>true</redirectTestOutputToFile>
            <!-- One JVM per CPU, as some tests mostly wait. The engine's slowest tests sort last, so start there. -->
            <forkCount>1C</forkCount>
            <runOrder>reversealphabetical</runOrder>
            <argLine>-ea -XX:+EnableDynamicAgentLoading --enable-native-access=ALL-UNNAMED ${tests.vm} @{jacoco.agent}</argLine>
            <systemPropertyVariables>
              <jazzer.hooks>false</jazzer.hooks>
              <!-- This discards what replicas and stores log through System.Logger. -->
              <java.util.logging.config.class>java.lang.Object</java.util.logging.config.class>
              <slf4j.internal.verbosity>ERROR</slf4j.internal.verbosity>
              <gatun.tier>${tests.tier}</gatun.tier>
            </systemPropertyVariables>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
          <configuration>
            <compilerArgs><arg>-Xlint:all,-processing,-requires-automatic</arg><arg>-Werror</arg></compilerArgs>
          </configuration>
          <executions>
            <execution><id>default-testCompile</id><configuration><useModulePath>false</useModulePath></configuration></execution>
          </executions>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.7.0</version>
        <executions>
          <execution>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <requireJavaVersion>
                  <version>[25,26)</version>
                  <message>Gatun needs JDK 25, but Maven runs on ${java.version}. Set JAVA_HOME to a JDK 25.</message>
                </requireJavaVersion>
                <requireProperty>
                  <property>os.arch</property>
                  <regex>amd64|aarch64</regex>
                  <regexMessage>Gatun requires Linux on x86-64 or aarch64, but this is ${os.name} on ${os.arch}</regexMessage>
                </requireProperty>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>3.12.0</version>
        <!-- The root covers all modules. "./mvnw -N spotless:apply" formats them, and bin/lint checks them. -->
        <inherited>false</inherited>
        <configuration>
          <java>
            <includes><include>*/src/*/java/**/*.java</include><include>src/test/java/**/*.java</include></includes>
            <excludes><exclude>**/generated/**</exclude></excludes>
            <palantirJavaFormat><version>2.103.0</version></palantirJavaFormat>
          </java>
        </configuration>
      </plugin>
    </plugins>
  </build>
  <profiles>
    <profile>
      <!-- Eclipse and VS Code would compile tests as part of their module, which does not read what they use. -->
      <id>m2e</id>
      <activation><property><name>m2e.version</name></property></activation>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration><excludes><exclude>module-info.java</exclude></excludes></configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- The tests that need root or C programs. -->
      <id>interop</id>
      <properties><tests.tags>interop &amp; !full</tests.tags><tests.tier>interop</tests.tier><tests.vm/></properties>
    </profile>
    <profile>
      <!-- All tests. -->
      <id>full</id>
      <properties><tests.tags>any() | none()</tests.tags><tests.tier>full</tests.tier><tests.vm/></properties>
    </profile>
    <profile>
      <!-- Static analysis of main code: Error Prone, and NullAway and doclint on the public API. bin/lint activates it. -->
      <id>lint</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <executions>
              <execution>
                <id>default-compile</id>
                <configuration>
                  <annotationProcessorPaths combine.children="append">
                    <path><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${errorprone.version}</version></path>
                    <path><groupId>com.uber.nullaway</groupId><artifactId>nullaway</artifactId><version>${nullaway.version}</version></path>
                  </annotationProcessorPaths>
                  <compilerArgs combine.children="append">
                    <arg>-Xdoclint:all/protected,-missing</arg>
                    <arg>-Xdoclint/package:org.gatun,org.gatun.client,org.gatun.coordination,org.gatun.embedded,org.gatun.ipc.api,org.gatun.replica,org.gatun.testkit</arg>
                    <arg>-XDcompilePolicy=simple</arg>
                    <arg>--should-stop=ifError=FLOW</arg>
                    <arg>
                      -Xplugin:ErrorProne -XepExcludedPaths:.*/generated(-sources)?/.*
                      -XepOpt:NullAway:OnlyNullMarked=true
                      -XepOpt:UnusedMethod:ExemptingMethodAnnotations=picocli.CommandLine.Option,picocli.CommandLine.Parameters
                      -Xep:AnnotateFormatMethod:OFF <!-- Needs a dependency on Error Prone's annotations. -->
                      -Xep:EnumOrdinal:OFF <!-- Arrays indexed by ordinal avoid allocation and boxing. -->
                      -Xep:ImmutableEnumChecker:OFF <!-- Accepts only Guava's immutable collections. -->
                      -Xep:InlineFormatString:OFF <!-- Style. -->
                      -Xep:JavaTimeDefaultTimeZone:OFF <!-- Logs and tools print local time, as in C corosync. -->
                      -Xep:JdkObsolete:OFF <!-- Style: rejects SortedSet. -->
                      -Xep:MissingSummary:OFF <!-- Style. -->
                      -Xep:MustBeClosedChecker:OFF <!-- Most arenas outlive the method that opens them. -->
                      -Xep:NonApiType:OFF <!-- Style. -->
                      -Xep:ReachabilityFenceUsage:OFF <!-- A fence after a downcall needs no finally block: nothing uses the memory after a throw. -->
                      -Xep:RedundantControlFlow:OFF <!-- Style: "continue" marks a block that is empty on purpose. -->
                      -Xep:ReferenceEquality:OFF <!-- Connections, links and buffers are compared by identity on purpose. -->
                      -Xep:MemorySegmentReferenceEquality:OFF <!-- As above. -->
                      -Xep:StringSplitter:OFF <!-- The suggested replacement is Guava's. -->
                      -Xep:SystemConsoleNull:OFF <!-- Wrong for JDK 25, where System.console() can return null again. -->
                      -Xep:ThreadPriorityCheck:OFF <!-- Rejects Thread.yield, which idle strategies and probes need. -->
                    </arg>
                  </compilerArgs>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Measures the coverage of the unit tests, which src/test/pom.xml reports. Optional, as the agent disturbs allocation tests. -->
      <id>coverage</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.jacoco</groupId>
            <artifactId>jacoco-maven-plugin</artifactId>
            <version>0.8.16</version>
            <executions>
              <execution>
                <id>agent</id>
                <goals><goal>prepare-agent</goal></goals>
                <configuration><propertyName>jacoco.agent</propertyName><includes><include>org.gatun.*</include></includes></configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Builds what a Maven repository holds besides the jar: sources, Javadoc, and a POM that needs no parent. -->
      <id>jars</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-source-plugin</artifactId>
            <version>3.4.0</version>
            <executions><execution><goals><goal>jar-no-fork</goal></goals></execution></executions>
          </plugin>
          <plugin>
            <artifactId>maven-javadoc-plugin</artifactId>
            <version>3.12.0</version>
            <configuration>
              <quiet>true</quiet><doclint>none</doclint><detectOfflineLinks>false</detectOfflineLinks>
              <additionalOptions><option>--no-fonts</option></additionalOptions>
            </configuration>
            <executions><execution><goals><goal>jar</goal></goals></execution></executions>
          </plugin>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>flatten-maven-plugin</artifactId>
            <!-- 1.9.0 needs Maven 3.9. -->
            <version>1.8.0</version>
            <configuration>
              <flattenMode>ossrh</flattenMode>
              <pomElements><profiles>remove</profiles></pomElements>
              <updatePomFile>false</updatePomFile>
              <outputDirectory>${project.build.directory}</outputDirectory>
              <flattenedPomFilename>${project.build.finalName}.pom</flattenedPomFilename>
            </configuration>
            <executions><execution><phase>package</phase><goals><goal>flatten</goal></goals></execution></executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
