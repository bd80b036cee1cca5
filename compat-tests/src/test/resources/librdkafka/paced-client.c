/*
 * One librdkafka client of the production load of bin/bench. It answers each line of its input with one line, and exits with 1 if a
 * record is not acknowledged or does not arrive. OrderClients.java says what the numbers mean.
 *
 *   paced-client produce TOPIC VALUES_FILE KEY=VALUE...   "FIRST STEP END RATE PARTITIONS" -> the latencies in nanoseconds
 *   paced-client consume TOPIC KEY=VALUE...               "COUNT PATIENCE_MS"              -> the sum of the keys
 */
#define _POSIX_C_SOURCE 200809L
#include <errno.h>
#include <inttypes.h>
#include <librdkafka/rdkafka.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum { MAX_VALUES = 5000, MAX_VALUE_BYTES = 1024, LINE_BYTES = 256, NANOS_PER_MS = 1000000, NANOS_PER_S = 1000000000 };

static char values[MAX_VALUES][MAX_VALUE_BYTES];
static sem_t acknowledged;

static _Noreturn void fail(const char *what, const char *why) {
    fprintf(stderr, "paced-client: %s: %s\n", what, why);
    _exit(1);
}

static void check(const char *what, rd_kafka_resp_err_t error) {
    if (error) fail(what, rd_kafka_err2str(error));
}

static int64_t now_nanos(void) {
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return (int64_t) now.tv_sec * NANOS_PER_S + now.tv_nsec;
}

static void sleep_until(int64_t nanos) {
    struct timespec until = {.tv_sec = nanos / NANOS_PER_S, .tv_nsec = nanos % NANOS_PER_S};
    while (now_nanos() < nanos) clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &until, NULL);
}

/* Replaces the planned time of the record with its latency. */
static void on_delivery(rd_kafka_t *producer, const rd_kafka_message_t *record, void *unused) {
    (void) producer;
    (void) unused;
    check("A record was not acknowledged", record->err);
    int64_t *nanos = record->_private;
    *nanos = now_nanos() - *nanos;
    sem_post(&acknowledged);
}

/* Has its own thread, so that an acknowledgement is timed when it arrives, not when the next record is due. */
static void *poll_deliveries(void *producer) {
    for (;;) rd_kafka_poll(producer, -1);
    return NULL;
}

static rd_kafka_t *new_client(rd_kafka_type_t type, char **settings) {
    char why[LINE_BYTES];
    rd_kafka_conf_t *config = rd_kafka_conf_new();
    for (; *settings; settings++) {
        char *equals = strchr(*settings, '=');
        if (!equals) fail(*settings, "expected KEY=VALUE");
        *equals = '\0';
        if (rd_kafka_conf_set(config, *settings, equals + 1, why, sizeof why)) fail(*settings, why);
    }
    if (type == RD_KAFKA_PRODUCER) rd_kafka_conf_set_dr_msg_cb(config, on_delivery);
    rd_kafka_t *client = rd_kafka_new(type, config, why, sizeof why);
    if (!client) fail("Cannot create the client", why);
    return client;
}

/* Returns the number of values. */
static int read_values(const char *path) {
    FILE *file = fopen(path, "r");
    if (!file) fail(path, strerror(errno));
    int count = 0;
    while (count < MAX_VALUES && fgets(values[count], MAX_VALUE_BYTES, file)) count++;
    fclose(file);
    if (count == 0) fail(path, "has no values");
    return count;
}

static void send_records(rd_kafka_topic_t *topic, int value_count, const char *line) {
    int first, step, end, rate, partitions;
    if (sscanf(line, "%d %d %d %d %d", &first, &step, &end, &rate, &partitions) != 5) fail("Expected five numbers", line);
    int64_t *nanos = calloc((size_t) end, sizeof *nanos);
    if (!nanos) fail("Too many records", line);
    int64_t began = now_nanos();
    for (int number = first; number < end; number += step) {
        char key[LINE_BYTES], *value = values[number % value_count];
        snprintf(key, sizeof key, "%d", number);
        nanos[number] = began + (int64_t) number * 1000 / rate * NANOS_PER_MS;
        sleep_until(nanos[number]);
        if (rd_kafka_produce(topic, rand() % partitions, RD_KAFKA_MSG_F_BLOCK, value, strcspn(value, "\n"), key, strlen(key), &nanos[number])) {
            check("A record was not sent", rd_kafka_last_error());
        }
    }
    /* A flush would cut linger.ms short. */
    for (int number = first; number < end; number += step) {
        while (sem_wait(&acknowledged)) continue;
    }
    for (int number = first; number < end; number += step) printf("%" PRId64 " ", nanos[number]);
    printf("\n");
    free(nanos);
}

static void produce(const char *name, int value_count, char **settings) {
    rd_kafka_t *producer = new_client(RD_KAFKA_PRODUCER, settings);
    rd_kafka_topic_t *topic = rd_kafka_topic_new(producer, name, NULL);
    if (!topic) check(name, rd_kafka_last_error());
    pthread_t poller;
    if (sem_init(&acknowledged, 0, 0) || pthread_create(&poller, NULL, poll_deliveries, producer)) fail(name, "cannot start a thread");
    srand((unsigned) getpid());
    char line[LINE_BYTES];
    while (fgets(line, sizeof line, stdin)) send_records(topic, value_count, line);
}

static void read_records(rd_kafka_t *consumer, const char *line) {
    int missing, patience_ms;
    if (sscanf(line, "%d %d", &missing, &patience_ms) != 2) fail("Expected two numbers", line);
    long long sum = 0;
    for (; missing > 0; missing--) {
        rd_kafka_message_t *record = rd_kafka_consumer_poll(consumer, patience_ms);
        check("A record was not read", record ? record->err : RD_KAFKA_RESP_ERR__TIMED_OUT);
        char key[LINE_BYTES];
        snprintf(key, sizeof key, "%.*s", (int) record->key_len, (const char *) record->key);
        sum += strtoll(key, NULL, 10);
        rd_kafka_message_destroy(record);
    }
    printf("%lld\n", sum);
}

static void consume(const char *name, char **settings) {
    rd_kafka_t *consumer = new_client(RD_KAFKA_CONSUMER, settings);
    rd_kafka_topic_partition_list_t *topics = rd_kafka_topic_partition_list_new(1);
    rd_kafka_topic_partition_list_add(topics, name, RD_KAFKA_PARTITION_UA);
    check("Cannot subscribe", rd_kafka_subscribe(consumer, topics));
    rd_kafka_topic_partition_list_destroy(topics);
    char line[LINE_BYTES];
    while (fgets(line, sizeof line, stdin)) read_records(consumer, line);
}

int main(int count, char **words) {
    setvbuf(stdout, NULL, _IOLBF, 0);
    if (count > 3 && strcmp(words[1], "produce") == 0) {
        produce(words[2], read_values(words[3]), words + 4);
    } else if (count > 2 && strcmp(words[1], "consume") == 0) {
        consume(words[2], words + 3);
    } else {
        fail("usage", "paced-client (produce TOPIC VALUES_FILE | consume TOPIC) KEY=VALUE...");
    }
    /* The exit handler of OpenSSL would free what the threads of the client still use. */
    _exit(0);
}
