<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <!-- It has no parent, whose dependencyManagement would replace the versions of the importing project. -->
  <groupId>org.gatun</groupId>
  <artifactId>gatun-bom</artifactId>
  <version>1.0.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>gatun-bom</name>
  <description>The versions of Gatun's artifacts, for import into dependencyManagement</description>
  <licenses>
    <license><name>BSD-3-Clause</name><url>https://opensource.org/license/bsd-3-clause</url><distribution>repo</distribution></license>
  </licenses>
  <url>${release.url}</url>
  <developers><developer><name>${release.name}</name><email>${release.email}</email></developer></developers>
  <scm>
    <url>${release.url}</url>
    <connection>scm:git:${release.url}</connection>
    <developerConnection>scm:git:${release.url}</developerConnection>
  </scm>
  <!-- bin/release publishes exactly these org.gatun modules. Each needs a name and a description of its own. -->
  <dependencyManagement>
    <dependencies>
      <dependency><groupId>org.gatun</groupId><artifactId>gatun-client</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.gatun</groupId><artifactId>gatun-coordination</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.gatun</groupId><artifactId>gatun-embedded</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.gatun</groupId><artifactId>gatun-engine</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.gatun</groupId><artifactId>gatun-ipc-shm</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.gatun</groupId><artifactId>gatun-native-bindings</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.gatun</groupId><artifactId>gatun-replica</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.gatun</groupId><artifactId>gatun-sim</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.gatun</groupId><artifactId>gatun-testkit</artifactId><version>${project.version}</version></dependency>
    </dependencies>
  </dependencyManagement>
  <build>
    <pluginManagement>
      <plugins>
        <plugin><artifactId>maven-clean-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><artifactId>maven-install-plugin</artifactId><version>3.1.4</version></plugin>
      </plugins>
    </pluginManagement>
  </build>
  <profiles>
    <profile>
      <!-- Writes the POM that bin/release publishes, like the root's profile of this name. -->
      <id>jars</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>flatten-maven-plugin</artifactId>
            <version>1.8.0</version>
            <configuration>
              <flattenMode>ossrh</flattenMode>
              <pomElements><dependencyManagement>expand</dependencyManagement><profiles>remove</profiles></pomElements>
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
