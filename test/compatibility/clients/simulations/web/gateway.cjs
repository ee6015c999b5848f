// Takes an order by WebSocket or HTTP, and passes it on. It has express, ws, axios, prom-client and bcrypt.
const axios = require('axios')
const bcrypt = require('bcrypt')
const express = require('express')
const metrics = require('prom-client')
const { WebSocketServer } = require('ws')

metrics.collectDefaultMetrics()
const hash = bcrypt.hash('secret', 4)

async function order(id) {
  if (!(await bcrypt.compare('secret', await hash))) throw new Error('wrong password')
  return (await axios.put(`http://localhost:3001/orders/${id}`, {}, { timeout: 5000 })).data.id
}

const server = express()
  .put('/orders/:id', async ({ params }, response) => response.send(await order(params.id)))
  .get('/metrics', async (_, response) => response.send(await metrics.register.metrics()))
  .listen(3000)

new WebSocketServer({ server }).on('connection', (socket) => {
  socket.on('error', () => undefined).on('message', async (id) => socket.send(await order(id).catch(String)))
})
