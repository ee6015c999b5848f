# Holds the Kafka resources in the folder kafka against a policy. Copy this file to .github/workflows/, and kafka-policy.yaml to the root.
# A pull request fails only if it adds a violation to those of the branch that it would change.
name: Kafka policy

on:
  pull_request:
    paths: ["kafka/**", kafka-policy.yaml]

permissions:
  contents: read

jobs:
  policy:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v4
      - uses: actions/checkout@v4
        with:
          ref: ${{ github.base_ref }}
          path: base
      - uses: actions/setup-node@v4
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      - name: Save the violations of the base branch
        # It exits with 10 if there are any, and with 1 if a rule is undecided. Without a result, the next step fails.
        continue-on-error: true
        run: npx --no-install samsa what-if --config base/kafka --policy kafka-policy.yaml --no-remedy --json known.json
      - name: Look for new ones
        run: npx --no-install samsa what-if --config kafka --policy kafka-policy.yaml --baseline known.json --report what-if --junit what-if.xml
      - uses: actions/upload-artifact@v4
        if: ${{ !cancelled() }}
        with:
          name: what-if
          path: what-if
