// The registry of a small shop, which the flows read and the pictures show.
const { record } = require('./registry')

const SHOP = { namespace: 'shop' }
const SENSORS = Array.from({ length: 27 }, (_, at) => `:.sensors:hall-${String(at + 1).padStart(2, '0')}-value`)
const MONEY = { name: 'shop.Money', subject: 'money', version: 1 }
const ADDRESS = { name: 'shop.Address', subject: 'address', version: 1 }
const ORDER = { name: 'shop.Order', subject: 'orders-value', version: 3 }
const COUPON = { name: 'coupon', type: ['null', 'string'], default: null, doc: 'The code of a campaign.' }
const CHANNEL = { name: 'channel', type: { type: 'enum', name: 'Channel', symbols: ['WEB', 'APP', 'STORE'] }, default: 'WEB' }
const GIFT = { name: 'gift_note', type: ['null', 'string'], default: null, doc: 'Printed on the delivery note.' }
const PAYMENT = `syntax = "proto3";
package shop;
message Payment { string order_id = 1; int64 cents = 2; Method method = 3; enum Method { CARD = 0; TRANSFER = 1; } }`
const PAGE_VIEW = JSON.stringify({
  title: 'PageView', type: 'object', required: ['url'], additionalProperties: false,
  properties: { url: { type: 'string', format: 'uri' }, seconds: { type: 'integer', description: 'How long the page was visible.' } },
})

const order = (quantity, ...more) => record('Order', [
  { name: 'id', type: { type: 'string', logicalType: 'uuid' } },
  { name: 'placed_at', type: { type: 'long', logicalType: 'timestamp-millis' } },
  { name: 'lines', type: { type: 'array', items: { type: 'record', name: 'Line', fields: [
    { name: 'sku', type: 'string', doc: 'The number in the catalogue.' },
    { name: 'quantity', type: quantity, default: 1 },
    { name: 'price', type: 'Money' },
  ] } } },
  { name: 'ship_to', type: 'Address', 'confluent:tags': ['PII'] },
  ...more,
], { ...SHOP, doc: 'What a customer has bought.' })
const texts = (...names) => names.map(name => ({ name, type: 'string' }))
const ORDER_REFERENCES = [MONEY, ADDRESS]
// Old data has no warehouse, so this cannot follow the last version.
const BREAKING_ORDER = order('long', COUPON, CHANNEL, ...texts('warehouse'))

// Returns the registry as each of three people sees it.
async function fill(admin) {
  const [ann, ben, vera] = [await admin.as('ann', 'operator'), await admin.as('ben', 'developer'), await admin.as('vera', 'viewer')]
  const ci = await admin.as('pipeline', 'operator')
  const references = ORDER_REFERENCES
  await ann.call('POST', '/contexts', { name: 'sensors', description: 'Temperatures of the warehouse halls' })
  for (const subject of SENSORS) await ci.register(subject, record('Reading', [{ name: 'celsius', type: 'double' }]))
  await ann.call('POST', '/contexts', { name: 'staging', description: 'What the next release will use' })
  await ci.register(':.staging:returns-value', record('Return', texts('order_id', 'reason'), SHOP))
  await ann.call('POST', '/config/validation/rules', { name: 'no-secrets', rule_type: 'Regex', config: { pattern: '(?i)password' } })
  await ann.register('money', record('Money', [{ name: 'cents', type: 'long' }, { name: 'currency', type: 'string', default: 'EUR' }], SHOP))
  await ann.register('address', record('Address', texts('street', 'city', 'country'), SHOP))
  await ann.register('orders-value', order('int'), { references, metadata: { properties: { owner: 'checkout' } } })
  await ci.register('orders-value', order('int', COUPON), { references })
  await ann.register('orders-value', order('long', COUPON, CHANNEL), { references })
  await ann.call('PUT', '/subjects/orders-value/versions/1/state', { state: 'DEPRECATED' })
  await ann.call('PUT', '/config/orders-value', { compatibility: 'BACKWARD_TRANSITIVE' })
  await ben.call('POST', '/subjects/orders-value/drafts', { schema: order('long', COUPON, CHANNEL, GIFT), references })
  const email = { name: 'email', type: 'string', doc: 'Where the newsletter goes.', 'confluent:tags': ['PII', 'CONTACT'] }
  await ci.register('customers-value', record('Customer', [...texts('name'), email], SHOP), { metadata: { properties: { owner: 'accounts' } } })
  await ci.register('invoices-value', record('Invoice', [{ name: 'order', type: 'Order' }], SHOP), { references: [ORDER] })
  await ci.register('shipments-value', record('Shipment', [{ name: 'order', type: 'Order' }, ...texts('carrier')], SHOP), { references: [ORDER] })
  await ci.register('payments-value', PAYMENT, { schemaType: 'PROTOBUF' })
  await ann.call('PUT', '/config/payments-value', { compatibility: 'FULL' })
  await ci.register('page-views-value', PAGE_VIEW, { schemaType: 'JSON' })
  await ci.register('carts-value', record('Cart', texts('id'), SHOP))
  await ci.register('carts-value', record('Cart', [...texts('id'), COUPON], SHOP))
  await ann.call('DELETE', '/subjects/carts-value')
  return { ann, ben, vera }
}

// Returns a message of the subject `money`: 1999 cents, in EUR.
async function moneyMessage(registry) {
  const message = Buffer.from('0000000000' + '9e1f' + '06455552', 'hex')
  message.writeUInt32BE((await registry.get('/subjects/money/versions/1')).id, 1)
  return message
}

// Long enough for its tree to be folded.
const LARGE = record('Large', Array.from({ length: 18 }, (_, at) => ({
  name: `part_${at}`, type: { type: 'record', name: `Part${at}`, fields: [{ name: `inner_${at}`, type: 'int' }] },
})))

module.exports = { LARGE, BREAKING_ORDER, ORDER_REFERENCES, PAYMENT, SENSORS, fill, moneyMessage }
