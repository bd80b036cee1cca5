<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.barnabas</groupId>
    <artifactId>barnabas</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>broker-tools</artifactId>
  <name>Barnabas tools</name>
  <description>The commands, the scripts named like Kafka's, and the distribution</description>

  <properties>
    <maven.build.timestamp.format>yyyyMMddHHmm.ss</maven.build.timestamp.format>
    <!-- Scripts of users look for the distribution here. -->
    <distribution.directory>${project.basedir}/../target</distribution.directory>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.barnabas</groupId>
      <artifactId>broker</artifactId>
    </dependency>
    <dependency>
      <groupId>io.barnabas</groupId>
      <artifactId>broker-client</artifactId>
    </dependency>
    <dependency>
      <groupId>commons-io</groupId>
      <artifactId>commons-io</artifactId>
    </dependency>
    <dependency>
      <groupId>net.sf.jopt-simple</groupId>
      <artifactId>jopt-simple</artifactId>
    </dependency>
    <dependency>
      <groupId>de.siegmar</groupId>
      <artifactId>fastcsv</artifactId>
      <version>4.1.0</version>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-pkitesting</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>kafka-clients</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>kafka_2.13</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <profiles>
    <profile>
      <!-- "bin/barnabas start" builds without tests, so these jars do not exist then. -->
      <id>helpers-of-tests</id>
      <activation>
        <property>
          <name>!maven.test.skip</name>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>io.barnabas</groupId>
          <artifactId>storage</artifactId>
          <version>${project.version}</version>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.barnabas</groupId>
          <artifactId>broker</artifactId>
          <version>${project.version}</version>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>

  <build>
    <plugins>
      <plugin>
        <!-- Builds broker/target/barnabas-VERSION.tgz and an unpacked copy, which bin/barnabas starts. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-assembly-plugin</artifactId>
        <executions>
          <execution>
            <id>distribution</id>
            <phase>package</phase>
            <goals>
              <goal>single</goal>
            </goals>
            <configuration>
              <descriptors>
                <descriptor>src/main/assembly/distribution.xml</descriptor>
              </descriptors>
              <outputDirectory>${distribution.directory}</outputDirectory>
              <finalName>barnabas-${project.version}</finalName>
              <appendAssemblyId>false</appendAssemblyId>
              <attach>false</attach>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <!-- Writes the class-data archive for the JDK of this build next to the unpacked jars. -->
            <id>class-data-archive</id>
            <phase>package</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <executable>${distribution.directory}/barnabas-${project.version}/barnabas-${project.version}/bin/barnabas</executable>
              <arguments>
                <argument>archive</argument>
              </arguments>
              <environmentVariables>
                <JAVA_HOME>${java.home}</JAVA_HOME>
                <KAFKA_HEAP_OPTS />
                <KAFKA_JVM_PERFORMANCE_OPTS />
              </environmentVariables>
            </configuration>
          </execution>
          <execution>
            <!-- bin/barnabas rebuilds if a source is newer than this file. The jars have a fixed time. -->
            <id>time-of-build</id>
            <phase>package</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <executable>touch</executable>
              <arguments>
                <argument>-t</argument>
                <argument>${maven.build.timestamp}</argument>
                <argument>${distribution.directory}/build-started</argument>
              </arguments>
              <environmentVariables>
                <TZ>UTC0</TZ>
              </environmentVariables>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
