<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE log4j:configuration SYSTEM "log4j.dtd">
<log4j:configuration xmlns:log4j="http://jakarta.apache.org/log4j/">
  <appender name="OUT" class="org.apache.log4j.ConsoleAppender"/>
  <logger name="kafka.network.RequestChannel$" additivity="false"><level value="off"/></logger>
  <category name="com.example"><priority value="debug"/></category>
  <root><priority value="warn"/><appender-ref ref="OUT"/></root>
</log4j:configuration>
