<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>org.gatun</groupId><artifactId>gatun</artifactId><version>1.0.0-SNAPSHOT</version></parent>
  <artifactId>gatun-coordination</artifactId>
  <name>gatun-coordination</name>
  <description>Preview, whose API can change in a minor version: a replicated store with locks, leader election, maps and counters, and typed state machines</description>
  <properties>
    <!-- The oldest Jackson that Codec.json supports. The tests of the test kit and the examples use the root's version. -->
    <jackson.version>3.1.0</jackson.version>
  </properties>
  <dependencies>
    <dependency><groupId>org.gatun</groupId><artifactId>gatun-client</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.gatun</groupId><artifactId>gatun-replica</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-databind</artifactId><optional>true</optional></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId></dependency>
  </dependencies>
</project>
