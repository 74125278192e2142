<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>org.gatun</groupId><artifactId>gatun</artifactId><version>1.0.0-SNAPSHOT</version></parent>
  <artifactId>gatun-tools</artifactId>
  <!-- bin/release builds this module for its image only. -->
  <properties><maven.javadoc.skip>true</maven.javadoc.skip></properties>
  <dependencies>
    <dependency><groupId>org.gatun</groupId><artifactId>gatun-client</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.gatun</groupId><artifactId>gatun-engine</artifactId><version>${project.version}</version></dependency>
    <!-- For "gatun store" and "gatun dev". -->
    <dependency><groupId>org.gatun</groupId><artifactId>gatun-coordination</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.gatun</groupId><artifactId>gatun-embedded</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>org.gatun</groupId><artifactId>gatun-replica</artifactId><version>${project.version}</version></dependency>
    <!-- For the daemon, which is in the image. -->
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></dependency>
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcprov-jdk18on</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-exposition-textformats</artifactId></dependency>
    <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId></dependency>
    <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-core</artifactId></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId></dependency>
    <dependency><groupId>net.jqwik</groupId><artifactId>jqwik</artifactId></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions><execution><phase>package</phase><goals><goal>build-classpath</goal></goals>
          <configuration><outputProperty>image.classpath</outputProperty><includeScope>runtime</includeScope></configuration></execution>
          <!-- For src/build/java. Not a dependency, because javac would load its annotation processors. -->
          <execution><id>man-page-generator</id><phase>package</phase><goals><goal>copy</goal></goals>
            <configuration><artifactItems><artifactItem>
              <groupId>info.picocli</groupId><artifactId>picocli-codegen</artifactId><version>${picocli.version}</version>
            </artifactItem></artifactItems></configuration></execution>
          <!-- The image gets one of these, and cross-image.sh the other. -->
          <execution><id>rocksdb-libraries</id><phase>package</phase><goals><goal>unpack</goal></goals>
            <configuration><artifactItems><artifactItem>
              <groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId><version>${rocksdb.version}</version>
              <includes>librocksdbjni-linux64.so,librocksdbjni-linux-aarch64.so</includes><overWrite>true</overWrite>
            </artifactItem></artifactItems></configuration></execution></executions>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions><execution><id>image</id><phase>package</phase><goals><goal>exec</goal></goals>
          <configuration>
            <executable>bash</executable>
            <arguments>
              <argument>${project.basedir}/src/build/image.sh</argument>
              <argument>${java.home}</argument>
              <argument>${project.basedir}/../target/image</argument>
              <argument>${project.basedir}/src/main/image</argument>
              <argument>${project.build.directory}/${project.build.finalName}.jar:${image.classpath}</argument>
              <argument>${project.build.directory}/dependency/picocli-codegen-${picocli.version}.jar</argument>
              <argument>${project.build.directory}/dependency</argument>
            </arguments>
          </configuration></execution></executions>
      </plugin>
    </plugins>
  </build>
</project>
