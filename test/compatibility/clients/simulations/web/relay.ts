// Passes an order on. It has fastify with routes in TypeScript, and undici.
import autoload from '@fastify/autoload'
import fastify from 'fastify'

await fastify({ logger: true })
  .register(autoload, { dir: `${import.meta.dirname}/routes` })
  .listen({ port: 3001 })
