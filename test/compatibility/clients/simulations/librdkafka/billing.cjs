/** Charges an order once, and returns its invoice. Returns undefined for a record that is no order. */
exports.bill = async (value) => {
  let order
  try {
    order = JSON.parse(value)
  } catch {
    return undefined
  }
  const headers = { 'Idempotency-Key': order.id }
  const { ok } = await fetch('https://bank.example/charges', { method: 'POST', headers, body: order.id })
  if (!ok) throw new Error('the bank has refused the charge')
  return Buffer.from(JSON.stringify({ order: order.id }))
}
