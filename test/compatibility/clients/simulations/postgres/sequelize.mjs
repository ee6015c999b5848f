import { DataTypes, Sequelize } from 'sequelize'

export async function open(url) {
  const sequelize = new Sequelize(url, { logging: false })
  const columns = {
    id: { type: DataTypes.TEXT, primaryKey: true },
    token: { type: DataTypes.UUID, defaultValue: DataTypes.UUIDV4 },
    state: DataTypes.ENUM('new', 'paid'),
  }
  const Order = sequelize.define('order', columns, { createdAt: 'at' })
  await sequelize.sync({ alter: true })
  return (id) => Order.findOrCreate({ where: { id } })
}
