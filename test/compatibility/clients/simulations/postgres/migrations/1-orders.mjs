export const up = (knex) =>
  knex.schema.createTable('orders', (table) => {
    table.text('id').primary()
    table.uuid('token').defaultTo(knex.fn.uuid())
    table.timestamp('at').defaultTo(knex.fn.now())
  })

export const down = (knex) => knex.schema.dropTable('orders')
