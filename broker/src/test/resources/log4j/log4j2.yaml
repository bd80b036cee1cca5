Configuration:
  monitorInterval: 30
  Properties:
    Property:
      - name: "base"
        value: "warn"
  Appenders:
    Console:
      name: OUT
      PatternLayout:
        pattern: "%m%n"
  Loggers:
    Root:
      level: "${sys:base}"
      AppenderRef:
        - ref: OUT
    Logger:
      - name: kafka.network.RequestChannel$
        level: OFF
        additivity: false
      - name: com.example
        level: DEBUG
