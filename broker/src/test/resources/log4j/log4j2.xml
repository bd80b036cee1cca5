<?xml version="1.0" encoding="UTF-8"?>
<Configuration xmlns="https://logging.apache.org/xml/ns" status="WARN">
  <Properties>
    <Property name="base">warn</Property>
  </Properties>
  <Appenders>
    <Console name="OUT"/>
  </Appenders>
  <Loggers>
    <Root level="${env:BASE:-${base}}"><AppenderRef ref="OUT"/></Root>
    <Logger name="kafka.network.RequestChannel$" level="OFF" additivity="false"/>
    <AsyncLogger name="com.example"><level>DEBUG</level></AsyncLogger>
  </Loggers>
</Configuration>
