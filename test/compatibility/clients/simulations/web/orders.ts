// Announces an order in Avro. It has NestJS, kafkajs and a client of the schema registry.
import 'reflect-metadata'
import { SchemaRegistry } from '@kafkajs/confluent-schema-registry'
import { Bind, Controller, Module, Param, Put } from '@nestjs/common'
import { NestFactory } from '@nestjs/core'
import { Kafka } from 'kafkajs'

const registry = new SchemaRegistry({ host: 'http://localhost:8081' })
const producer = new Kafka({ brokers: ['kafka:29092'] }).producer()

@Controller('orders')
class Orders {
  @Put(':id')
  @Bind(Param('id'))
  async put(id: string) {
    const value = await registry.encode(await registry.getLatestSchemaId('orders-value'), { id })
    await producer.send({ topic: 'orders', messages: [{ value }] })
    return { id }
  }
}

@Module({ controllers: [Orders] })
class App {}

await producer.connect()
await (await NestFactory.create(App)).listen(3002)
