<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>org.gatun</groupId><artifactId>gatun</artifactId><version>1.0.0</version></parent>
  <artifactId>gatun-bom</artifactId>
  <packaging>pom</packaging>
  <name>gatun-bom</name>
  <description>The versions of Gatun's artifacts and of RocksDB and Jackson, for import into dependencyManagement</description>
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
      <dependency><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId><version>${rocksdb.version}</version></dependency>
      <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-databind</artifactId><version>${jackson.version}</version></dependency>
    </dependencies>
  </dependencyManagement>
</project>
