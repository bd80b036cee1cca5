// The npm clients of SchemaClientsIT. The argument is the URL of the registry. The call "samples" returns what the
// clients serialized, and "check" has a client deserialize a value and compare it with its sample.
import {create, createFileRegistry, fromJson} from '@bufbuild/protobuf';
import {FileDescriptorProtoSchema, file_google_protobuf_timestamp} from '@bufbuild/protobuf/wkt';
// The index of this package would load its clients for the key services of clouds.
import {file_confluent_types_decimal} from '@confluentinc/schemaregistry/dist/confluent/types/decimal_pb.js';
import {SchemaRegistryClient} from '@confluentinc/schemaregistry/dist/schemaregistry-client.js';
import {AvroDeserializer, AvroSerializer} from '@confluentinc/schemaregistry/dist/serde/avro.js';
import {JsonDeserializer, JsonSerializer} from '@confluentinc/schemaregistry/dist/serde/json.js';
import {ProtobufDeserializer, ProtobufSerializer} from '@confluentinc/schemaregistry/dist/serde/protobuf.js';
import {HeaderSchemaIdSerializer, SerdeType, VALUE_SCHEMA_ID_HEADER} from '@confluentinc/schemaregistry/dist/serde/serde.js';
import {SchemaRegistry} from '@kafkajs/confluent-schema-registry';
import avsc from 'avsc';
import Long from 'long';
import assert from 'node:assert/strict';
import {serve} from './driver-loop.js';

const url = process.argv[2];
const samples = [];

// A double cannot hold this number.
const BIG = -9007199254740993n;
const TIME = '2024-02-29T12:00:00.123Z';
const MINUS_1234 = Buffer.from([0xfb, 0x2e]);
const exactLong = avsc.types.LongType.__with({
  fromBuffer: bytes => bytes.readBigInt64LE(),
  toBuffer: number => Buffer.from(BigInt64Array.of(number).buffer),
  fromJSON: BigInt,
  toJSON: Number,
  isValid: number => typeof number === 'bigint',
  compare: (one, other) => Math.sign(Number(one - other)),
});
const typeHook = schema => (schema === 'long' ? exactLong : undefined);
const client = new SchemaRegistryClient({baseURLs: [url]});
const kafkaJs = new SchemaRegistry({host: url}, {AVRO: {typeHook}});

/** Drops the classes that the clients give to objects. */
const plain = value => JSON.parse(JSON.stringify(value, (_, each) => (typeof each === 'bigint' ? `${each}n` : each)));

/** @param json the value as Barnabas prints and reads it */
async function ofConfluent(name, [Serializer, Deserializer], config, value, json, options = []) {
  const headers = {};
  const bytes = await new Serializer(client, SerdeType.VALUE, {typeHook, ...config}).serialize(name, value, headers);
  const reader = new Deserializer(client, SerdeType.VALUE, {typeHook});
  const check = async written => assert.deepEqual(plain(await reader.deserialize(name, written)), plain(value));
  samples.push({name, json, options, check, value: bytes.toString('base64'), header: headers[VALUE_SCHEMA_ID_HEADER]?.toString('base64')});
}

async function ofKafkaJs(name, schema, value, json, options = []) {
  const {id} = await kafkaJs.register(schema, {subject: `${name}-value`});
  const bytes = await kafkaJs.encode(id, value);
  const check = async written => assert.deepEqual(plain(await kafkaJs.decode(written)), plain(await kafkaJs.decode(bytes)));
  samples.push({name, json, options, check, value: bytes.toString('base64')});
}

async function reference(name, schemaType, schema, references) {
  await client.register(name, {schemaType, schema, references});
  return {name, subject: name, version: 1};
}

async function ofLatest(name, serde, schemaType, schema, references, value, json, config = {}, options = []) {
  await client.register(`${name}-value`, {schemaType, schema, references});
  await ofConfluent(name, serde, {useLatestVersion: true, ...config}, value, json, options);
}

const IN_HEADER = {schemaIdSerializer: HeaderSchemaIdSerializer};
const AVRO = [AvroSerializer, AvroDeserializer];

async function avro() {
  const record = (name, fields) => JSON.stringify({
    type: 'record', namespace: 'shop', name, fields: Object.entries(fields).map(([field, type]) => ({name: field, type})),
  });
  const city = await reference('shop.City', 'AVRO', record('City', {name: 'string'}));
  // The client of Confluent finds an indirect reference only if it is also listed before.
  const references = [city, await reference('shop.Address', 'AVRO', record('Address', {city: 'shop.City'}), [city])];
  const schema = record('Order', {
    id: 'long',
    to: ['null', 'shop.Address'],
    note: ['null', 'string'],
    either: ['int', 'double'],
    counts: {type: 'map', values: 'int'},
    price: {type: 'bytes', logicalType: 'decimal', precision: 9, scale: 2},
    at: {type: 'long', logicalType: 'timestamp-millis'},
  });
  const value = {id: BIG, to: {city: {name: 'Köln'}}, note: null, either: {double: 1.5}, counts: {a: 1, b: -2}, price: MINUS_1234, at: Date.parse(TIME)};
  const json = `{"id":${BIG},"to":{"city":{"name":"Köln"}},"note":null,"either":{"double":1.5},"counts":{"a":1,"b":-2},"price":-12.34,"at":"${TIME}"}`;
  await ofLatest('confluent-avro', AVRO, 'AVRO', schema, references, value, json);
  await ofLatest('confluent-avro-guid', AVRO, 'AVRO', schema, references, value, json, IN_HEADER);
  await ofLatest('confluent-avro-bytes', AVRO, 'AVRO', '"bytes"', [], Buffer.from('hello'), '"aGVsbG8="', {}, ['--json-form', 'plain']);
  await ofKafkaJs('kafkajs-avro', {type: 'AVRO', schema, references}, value, json);
  await ofConfluent('confluent-avro-string', AVRO, {autoRegisterSchemas: true}, 'text', '"text"');
}

async function jsonSchema() {
  const references = [await reference('address.json', 'JSON', JSON.stringify({$id: 'address.json', type: 'object', required: ['city']}))];
  const schema = JSON.stringify({
    type: 'object',
    properties: {
      id: {type: 'integer'},
      to: {oneOf: [{type: 'null'}, {$ref: 'address.json'}]},
      counts: {type: 'object', additionalProperties: {type: 'integer'}},
      price: {type: 'number'},
      at: {type: 'string'},
    },
  });
  const value = {id: Number.MAX_SAFE_INTEGER, to: {city: 'Köln'}, counts: {a: 1}, price: -12.34, at: TIME};
  const json = JSON.stringify(value);
  const serde = [JsonSerializer, JsonDeserializer];
  await ofLatest('confluent-json', serde, 'JSON', schema, references, value, json, {validate: true});
  await ofLatest('confluent-json-guid', serde, 'JSON', schema, references, value, json, IN_HEADER);
  await ofKafkaJs('kafkajs-json', {type: 'JSON', schema, references}, value, json);
}

const PROTOBUF_JSON = `{"id":${BIG},"serial":18446744073709551615,"to":{"city":"Köln"},"counts":{"a":1},"price":-12.34,"at":"${TIME}","cash":0}`;
const SECONDS = Math.floor(Date.parse(TIME) / 1000);

/** This client takes descriptors, and registers them and their imports itself. */
async function protobufOfConfluent() {
  const field = (name, number, type, more) => ({
    name, number, label: 'LABEL_OPTIONAL', ...(type.startsWith('.') ? {type: 'TYPE_MESSAGE', typeName: type} : {type: `TYPE_${type}`}), ...more,
  });
  const file = (name, dependency, messageType) => fromJson(FileDescriptorProtoSchema, {name, package: 'shop', syntax: 'proto3', dependency, messageType});
  const imports = {
    'shop/address.proto': file('shop/address.proto', [], [{name: 'Address', field: [field('city', 1, 'STRING')]}]),
    'google/protobuf/timestamp.proto': file_google_protobuf_timestamp,
    // A copy, because this client cannot deserialize with a schema that imports the original.
    'decimal.proto': {...file_confluent_types_decimal.proto, name: 'decimal.proto', dependency: []},
  };
  const order = {
    name: 'Order',
    field: [
      field('id', 1, 'SINT64'),
      field('serial', 2, 'UINT64'),
      field('to', 3, '.shop.Address'),
      field('counts', 4, '.shop.Order.CountsEntry', {label: 'LABEL_REPEATED'}),
      field('price', 5, '.confluent.type.Decimal'),
      field('at', 6, '.google.protobuf.Timestamp'),
      field('card', 7, 'STRING', {oneofIndex: 0}),
      field('cash', 8, 'INT32', {oneofIndex: 0}),
    ],
    oneofDecl: [{name: 'payment'}],
    nestedType: [
      {name: 'CountsEntry', field: [field('key', 1, 'STRING'), field('value', 2, 'INT32')], options: {mapEntry: true}},
      {name: 'Line', field: [field('item', 1, 'STRING')]},
    ],
  };
  const refund = {name: 'Refund', field: [field('reason', 1, 'STRING')]};
  const types = createFileRegistry(file('shop/order.proto', Object.keys(imports), [order, refund]), name => imports[name]);
  const add = (name, message, fields, json, config) => ofConfluent(
    name, [ProtobufSerializer, ProtobufDeserializer], {autoRegisterSchemas: true, registry: types, ...config},
    create(types.getMessage(message), fields), json, ['--message', message]);
  const value = {
    id: BIG, serial: 2n ** 64n - 1n, to: {city: 'Köln'}, counts: {a: 1}, payment: {case: 'cash', value: 0},
    price: {value: MINUS_1234, precision: 4, scale: 2}, at: {seconds: BigInt(SECONDS), nanos: 123e6},
  };
  await add('confluent-protobuf', 'shop.Order', value, PROTOBUF_JSON);
  await add('confluent-protobuf-second', 'shop.Refund', {reason: 'late'}, '{"reason":"late"}');
  await add('confluent-protobuf-nested-guid', 'shop.Order.Line', {item: 'tea'}, '{"item":"tea"}', IN_HEADER);
}

/** This client takes text, and knows no import that is not a reference. */
async function protobufOfKafkaJs() {
  const text = (name, body) => `syntax = "proto3"; package ${name}; ${body}`;
  const references = [
    await reference('address.proto', 'PROTOBUF', text('shop', 'message Address { string city = 1; }')),
    await reference('google/protobuf/timestamp.proto', 'PROTOBUF', text('google.protobuf', 'message Timestamp { int64 seconds = 1; int32 nanos = 2; }')),
    await reference('confluent/type/decimal.proto', 'PROTOBUF',
      text('confluent.type', 'message Decimal { bytes value = 1; uint32 precision = 2; int32 scale = 3; }')),
  ];
  const schema = text('shop', `${references.map(each => `import "${each.name}";`).join('\n')}
    message Order {
      sint64 id = 1; uint64 serial = 2; Address to = 3; map<string, int32> counts = 4;
      confluent.type.Decimal price = 5; google.protobuf.Timestamp at = 6;
      oneof payment { string card = 7; int32 cash = 8; }
    }`);
  const value = {
    id: Long.fromString(String(BIG)), serial: Long.MAX_UNSIGNED_VALUE, to: {city: 'Köln'}, counts: {a: 1}, cash: 0,
    price: {value: MINUS_1234, precision: 4, scale: 2}, at: {seconds: SECONDS, nanos: 123e6},
  };
  await ofKafkaJs('kafkajs-protobuf', {type: 'PROTOBUF', schema, references}, value, PROTOBUF_JSON, ['--no-message-path']);
  // Such a message has no bytes after the id.
  const empty = text('shop', 'message Ping { int32 count = 1; }');
  await ofKafkaJs('kafkajs-protobuf-empty', {type: 'PROTOBUF', schema: empty}, {}, '{"count":0}', ['--no-message-path']);
}

await avro();
await jsonSchema();
await protobufOfConfluent();
await protobufOfKafkaJs();
await serve(() => samples, {
  samples: async all => all,
  check: (all, {name, value}) => all.find(each => each.name === name).check(Buffer.from(value, 'base64')).then(() => 'same'),
});
