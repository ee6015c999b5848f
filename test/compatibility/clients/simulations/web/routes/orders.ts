import type { FastifyInstance } from 'fastify'
import { request } from 'undici'

export default function routes(app: FastifyInstance, _options: unknown, done: () => void) {
  app.put('/orders/:id', async ({ url }, reply) => {
    const { statusCode, body } = await request(`http://orders:3002${url}`, { method: 'PUT', headersTimeout: 5000 })
    return reply.code(statusCode).send(await body.json())
  })
  done()
}
