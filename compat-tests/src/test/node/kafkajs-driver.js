// Runs KafkaJS's registry client for ClientDriver.
import {SchemaRegistry} from '@kafkajs/confluent-schema-registry';
import assert from 'node:assert/strict';
import {serve} from './driver-loop.js';

/** @param {{schemaType: string, schema: string}} schema */
const typed = schema => ({...schema, type: schema.schemaType});

await serve((host, login) => {
  const [username, password] = login.split(':');
  return new SchemaRegistry({host, retry: {retries: 0}, auth: login ? {username, password} : undefined});
}, {
  register: async (client, {subject, schema}) => (await client.register(typed(schema), {subject})).id,

  async serialize(client, {topic, value}) {
    const bytes = await client.encode(await client.getLatestSchemaId(`${topic}-value`), value);
    return {value: bytes.toString('base64'), header: ''};
  },

  deserialize: (client, {value}) => client.decode(Buffer.from(value, 'base64')),

  async administer(client, {subject, first, second, part}) {
    const compatibility = 'BACKWARD_TRANSITIVE';
    const one = await client.register(typed(first), {subject, compatibility});
    await assert.rejects(client.register(typed(second), {subject}), /BACKWARD != BACKWARD_TRANSITIVE/);
    const two = await client.register(typed(second), {subject, compatibility});
    assert.equal(await client.getRegistryId(subject, 1), one.id);
    assert.equal(await client.getLatestSchemaId(subject), two.id);
    // This client sends no references with a lookup, so it can find only the referenced schema.
    const referenced = first.references[0].subject;
    assert.equal(await client.getRegistryIdBySchema(referenced, typed(part)), await client.getLatestSchemaId(referenced));
    await assert.rejects(client.getRegistryIdBySchema(subject, typed(part)), {name: 'ConfluentSchemaRegistryError'});
    await assert.rejects(client.getSchema(two.id + 1), {status: 404});
  },
});
