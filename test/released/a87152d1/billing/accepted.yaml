- {
    id: lost-d676ec13,
    lost: ["invoices"],
    sites: ["billing: send to invoices"],
    reason: "A nightly job writes the missing invoices.",
  }
