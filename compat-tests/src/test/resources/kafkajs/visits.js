// Reads a JSON list of ways to connect. For each, writes a record, and prints the topics or the error.
const { readFileSync } = require('node:fs')
const { setDefaultResultOrder } = require('node:dns')
const { connect } = require('node:net')
const { setTimeout: sleep } = require('node:timers/promises')
const { Kafka, Partitioners, logLevel } = require('kafkajs')

/** @typedef {{ mechanism: string, username: string, password: string }} Login */
/** @typedef {{ address: string, twice: boolean, ssl?: import('node:tls').ConnectionOptions, sasl?: Login }} Visit */

const topic = 'alice'

/** @param {Visit} visit */
async function tour({ address, twice, ssl, sasl }) {
  let sockets = 0
  let logins = 0
  /** @type {import('kafkajs').ISocketFactory} */
  const countedSocket = ({ host, port, onConnect }) => {
    sockets++
    return connect({ host, port }, onConnect)
  }
  const kafka = new Kafka({
    brokers: [address],
    ssl,
    socketFactory: ssl ? undefined : countedSocket,
    sasl: /** @type {import('kafkajs').SASLOptions | undefined} */ (
      sasl && { ...sasl, oauthBearerProvider: async () => ({ value: sasl.password }) }
    ),
    connectionTimeout: 30000,
    reauthenticationThreshold: 1000,
    retry: { retries: twice ? 5 : 0 },
    logLevel: logLevel.NOTHING,
  })
  const admin = kafka.admin()
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner })
  producer.on(producer.events.REQUEST, ({ payload }) => {
    logins += Number(payload.apiName === 'SaslHandshake')
  })
  try {
    await admin.connect()
    const topics = await admin.listTopics()
    await producer.connect()
    const write = () => producer.send({ topic, messages: [{ value: 'value' }] })
    const [{ baseOffset }] = await write()
    for (let isDone = !twice; !isDone; ) {
      const before = { sockets, logins }
      await sleep(50)
      await write()
      isDone = logins > before.logins && sockets === before.sockets
    }
    const [{ high }] = await admin.fetchTopicOffsets(topic)
    return Number(high) > Number(baseOffset) ? `sees [${topics.sort().join(', ')}]` : `ends at ${high}`
  } catch (error) {
    const message = error instanceof Error ? error.message : String(error)
    const tls = /certificate has expired|alert|certificate/.exec(message)
    return tls ? `TLS fails: ${tls[0]}` : `login fails: ${message}`
  } finally {
    await Promise.all([admin.disconnect(), producer.disconnect()])
  }
}

setDefaultResultOrder('ipv4first')
/** @type {Visit[]} */
const visits = JSON.parse(readFileSync(0, 'utf8'))
Promise.all(visits.map(tour)).then(lines => process.stdout.write(lines.join('\n') + '\n', () => process.exit(0)))
