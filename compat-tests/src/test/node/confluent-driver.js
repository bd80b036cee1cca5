// Runs Confluent's JavaScript client for ClientDriver.
import {create} from '@bufbuild/protobuf';
// The index of this package would load its clients for the key services of clouds.
import {SchemaRegistryClient} from '@confluentinc/schemaregistry/dist/schemaregistry-client.js';
import {AvroDeserializer, AvroSerializer} from '@confluentinc/schemaregistry/dist/serde/avro.js';
import {JsonDeserializer, JsonSerializer} from '@confluentinc/schemaregistry/dist/serde/json.js';
import {ProtobufDeserializer, ProtobufSerializer} from '@confluentinc/schemaregistry/dist/serde/protobuf.js';
import {HeaderSchemaIdSerializer, SerdeType, VALUE_SCHEMA_ID_HEADER} from '@confluentinc/schemaregistry/dist/serde/serde.js';
import assert from 'node:assert/strict';
import {serve} from './driver-loop.js';

const SERIALIZERS = {AVRO: AvroSerializer, JSON: JsonSerializer, PROTOBUF: ProtobufSerializer};
const DESERIALIZERS = {AVRO: AvroDeserializer, JSON: JsonDeserializer, PROTOBUF: ProtobufDeserializer};

await serve((url, userInfo) => new SchemaRegistryClient({
  baseURLs: [url], maxRetries: 0, basicAuthCredentials: userInfo ? {credentialsSource: 'USER_INFO', userInfo} : undefined,
}), {
  register: (client, {subject, schema}) => client.register(subject, schema),

  async serialize(client, {topic, model, type, value, inHeader}) {
    const serializer = new SERIALIZERS[type](client, SerdeType.VALUE, {
      autoRegisterSchemas: model !== topic,
      useLatestVersion: model === topic,
      validate: true,
      schemaIdSerializer: inHeader ? HeaderSchemaIdSerializer : undefined,
    });
    let message = value;
    if (type === 'PROTOBUF') {
      // The registry's descriptor stands in for generated code.
      const file = await serializer.toFileDesc(client, await client.getLatestSchemaMetadata(`${model}-value`, 'serialized'));
      serializer.registry.add(file.messages[0]);
      message = create(file.messages[0], value);
    }
    const headers = {};
    const bytes = await serializer.serialize(topic, message, headers);
    return {value: bytes.toString('base64'), header: headers[VALUE_SCHEMA_ID_HEADER]?.toString('base64') ?? ''};
  },

  async deserialize(client, {topic, type, value, header}) {
    const headers = header ? {[VALUE_SCHEMA_ID_HEADER]: Buffer.from(header, 'base64')} : {};
    const deserializer = new DESERIALIZERS[type](client, SerdeType.VALUE, {validate: true});
    const message = await deserializer.deserialize(topic, Buffer.from(value, 'base64'), headers);
    return JSON.parse(JSON.stringify(message, (key, each) => (key === '$typeName' ? undefined : each)));
  },

  async administer(client, {subject, breaking, ...call}) {
    /** @type {(actual: unknown, expected: unknown) => void} */
    const same = (actual, expected) => {
      assert.deepEqual(actual, expected);
      client.clearCaches();
    };
    const ruleSet = {domainRules: [{name: 'short', kind: 'CONDITION', mode: 'WRITE', type: 'CEL', expr: 'true', disabled: true}]};
    const first = {...call.first, metadata: {properties: {major: '1', team: 'a & b'}}, ruleSet};
    const second = {...call.second, metadata: {properties: {major: '2'}}, ruleSet};
    const one = await client.registerFullResponse(subject, first);
    same(await client.testSubjectCompatibility(subject, second), true);
    same(await client.testCompatibility(subject, 1, breaking), false);
    const two = await client.register(subject, second, true);
    same(await client.getAllVersions(subject), [1, 2]);
    same(await client.getId(subject, second, true), two);
    same((await client.getIdFullResponse(subject, first)).guid, one.guid);
    same((await client.getBySubjectAndId(subject, one.id)).references, first.references);
    same((await client.getByGuid(one.guid)).ruleSet, ruleSet);
    same((await client.getLatestSchemaMetadata(subject)).id, two);
    same((await client.getLatestWithMetadata(subject, first.metadata.properties)).version, 1);
    same((await client.getAllSubjects()).includes(subject), true);

    await assert.rejects(client.getConfig(subject), {errorCode: 40408});
    same(await client.updateCompatibility(subject, 'FULL'), 'FULL');
    same((await client.updateConfig(subject, {compatibilityGroup: 'major'})).compatibilityGroup, 'major');
    same(await client.getCompatibility(subject), 'FULL');
    same((await client.getConfig(subject)).compatibilityGroup, 'major');
    same(await client.updateDefaultCompatibility('NONE'), 'NONE');
    same(await client.getDefaultCompatibility(), 'NONE');
    await client.updateDefaultConfig({compatibility: 'BACKWARD'});
    same((await client.getDefaultConfig()).compatibilityLevel, 'BACKWARD');

    same(await client.deleteSubjectVersion(subject, 1), 1);
    same((await client.getSchemaMetadata(subject, 1, true)).id, one.id);
    same(await client.getVersion(subject, first, false, true), 1);
    same(await client.deleteSubjectVersion(subject, 1, true), 1);
    same(await client.deleteSubject(subject), [2]);
    same(await client.deleteSubject(subject, true), [2]);
    await assert.rejects(client.getBySubjectAndId(subject, two), {errorCode: 40403});
  },
});
