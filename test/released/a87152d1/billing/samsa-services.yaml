# A test for samsa chaos --services. The fields are the options of samsa chaos without their dashes.
# Install its packages: python3 -m pip install -r ./requirements.txt

# The topics that samsa feeds. With two partitions, two instances can work at once.
input: [orders:2]
# One file for each input: first those of the topics, and then those of the routes.
sample: [orders.jsonl]
# Each topic that a service writes is an output, or has dead letters if its name says so.
discover: true
# Other topics that the project names. samsa creates them.
topic: [invoices]
# Where the project keeps each {secret.NAME}. It is read from there when a test starts.
secrets:
  api_token: compose.yaml#billing#API_TOKEN
services:
  billing:
    command: [python3, billing.py]
    env:
      KAFKA_BOOTSTRAP_SERVERS: "{bootstrap}"
      REGION: north
      API_TOKEN: "{secret.api_token}"
