<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>org.gatun</groupId><artifactId>gatun</artifactId><version>1.0.0-SNAPSHOT</version></parent>
  <artifactId>gatun-native-bindings</artifactId>
  <name>gatun-native-bindings</name>
  <description>Gatun's calls to Linux and native libraries. Not a public API</description>
  <dependencies>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId></dependency>
    <dependency><groupId>net.jqwik</groupId><artifactId>jqwik</artifactId></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <!-- This module exists to make restricted calls, and jextract's output cannot suppress the warning. -->
          <compilerArgs combine.self="override"><arg>-Xlint:all,-processing,-requires-automatic,-restricted</arg><arg>-Werror</arg></compilerArgs>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
