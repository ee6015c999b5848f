services:
  billing:
    build: .
    command: python billing.py
    env_file: billing.env
    environment:
      KAFKA_BOOTSTRAP_SERVERS: kafka:9092
