"""The recipes of docs/guides/test-failures.md, with librdkafka. LibrdkafkaFaultsIT starts the brokers."""

import os
import subprocess
import unittest

from confluent_kafka import Consumer, KafkaError, KafkaException, Producer
from confluent_kafka.admin import AdminClient, NewTopic

CLUSTER = {"bootstrap.servers": os.environ["BARNABAS_SERVER"]}
PATIENCE_S = 60


def fault(*words):
    return subprocess.check_output(["barnabas", "fault", *words], text=True).strip()


class FailureRecipes(unittest.TestCase):
    def setUp(self):
        self.topic = self.id().rpartition(".")[2]
        admin = AdminClient(CLUSTER)
        admin.create_topics([NewTopic(self.topic, 1)])[self.topic].result()

    def test_lost_response_with_idempotence(self):
        self.lose_response(idempotent=True)

    def test_lost_response_without_idempotence(self):
        self.lose_response(idempotent=False)

    def lose_response(self, idempotent):
        producer = Producer({**CLUSTER, "enable.idempotence": idempotent})
        topic = self.topic
        rule = fault("add", f"lose-response api=Produce topic={topic}")
        producer.produce(topic, "a kettle")
        producer.flush()
        fault("remove", rule)  # Fails if the rule has never fired.
        self.assertEqual(1 if idempotent else 2, self.committed_records())

    def test_refused_first_batch_is_not_overtaken(self):
        producer = Producer({**CLUSTER, "transactional.id": self.topic, "batch.num.messages": 1})
        producer.init_transactions(PATIENCE_S)
        rule = fault("add", "error NOT_ENOUGH_REPLICAS api=Produce times=3")
        producer.begin_transaction()
        for number in range(8):
            producer.produce(self.topic, str(number))
        producer.commit_transaction(PATIENCE_S)
        fault("remove", rule)
        self.assertEqual(8, self.committed_records())

    def test_lost_commit(self):
        producer = self.in_transaction()
        rule = fault("add", "lose-response api=EndTxn")
        producer.commit_transaction(PATIENCE_S)
        fault("remove", rule)
        self.assertEqual(1, self.committed_records())

    def test_fenced_producer(self):
        producer = self.in_transaction()
        fault("fence-producer", self.topic)
        with self.assertRaises(KafkaException) as failure:
            producer.commit_transaction(PATIENCE_S)
        self.assertEqual(KafkaError._FENCED, failure.exception.args[0].code())
        self.assertEqual(0, self.committed_records())

    def test_rebalance_in_the_middle_of_work(self):
        self.write("a kettle")
        consumer = self.member()
        record = self.next_record(consumer)
        fault("evict-members", self.topic)
        with self.assertRaises(KafkaException):
            consumer.commit(record, asynchronous=False)
        self.assertEqual(record.offset(), self.next_record(consumer).offset())

    def test_outage(self):
        self.write("before")
        consumer = self.member()
        consumer.commit(self.next_record(consumer), asynchronous=False)
        rule = fault("add", "disconnect always")
        producer = Producer(CLUSTER)
        producer.produce(self.topic, "during")
        fault("wait", rule, "--hits", "5")
        self.assertEqual(1, producer.flush(0))
        self.assertIsNone(consumer.poll(0))
        fault("clear")
        self.assertEqual(b"during", self.next_record(consumer).value())

    def write(self, value):
        producer = Producer({**CLUSTER, "enable.idempotence": True})
        producer.produce(self.topic, value)
        self.assertEqual(0, producer.flush(PATIENCE_S))

    def in_transaction(self):
        producer = Producer({**CLUSTER, "transactional.id": self.topic})
        producer.init_transactions(PATIENCE_S)
        producer.begin_transaction()
        producer.produce(self.topic, "a kettle")
        self.assertEqual(0, producer.flush(PATIENCE_S))
        return producer

    def member(self):
        consumer = Consumer({**CLUSTER, "group.id": self.topic, "auto.offset.reset": "earliest", "enable.auto.commit": False})
        self.addCleanup(consumer.close)
        consumer.subscribe([self.topic])
        return consumer

    def next_record(self, consumer):
        record = consumer.poll(PATIENCE_S)
        self.assertIsNone(record.error())
        return record

    def committed_records(self):
        """librdkafka reads only committed records by default."""
        self.write("end")
        consumer = self.member()
        return len(list(iter(lambda: self.next_record(consumer).value(), b"end")))


if __name__ == "__main__":
    unittest.main(failfast=True)
