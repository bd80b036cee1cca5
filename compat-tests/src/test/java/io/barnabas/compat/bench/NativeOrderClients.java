package io.barnabas.compat.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.barnabas.harness.TestProcesses;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Clients of librdkafka, each a process of {@code paced-client.c}. kcat would not do, because it does not report the
 * latency of a record.
 */
record NativeOrderClients(Path program, Path values) implements OrderClients {
    private static final String SOURCE = "src/test/resources/librdkafka/paced-client.c";

    static NativeOrderClients compiled(Path folder, List<String> values) throws IOException {
        var program = folder.resolve("paced-client");
        try {
            TestProcesses.succeed("gcc", "-O2", "-pthread", "-o", program.toString(), SOURCE, "-lrdkafka");
        } catch (IOException e) {
            throw new IOException(
                    "The loads with librdkafka need gcc and librdkafka-dev; .ci/install installs them.", e);
        }
        return new NativeOrderClients(program, Files.write(folder.resolve("orders.jsonl"), values));
    }

    @Override
    public OrderWriter writer(SecuredShop shop, Map<String, String> settings) throws IOException {
        return start(shop.forLibrdkafka(settings), "produce", SecuredShop.TOPIC, values.toString());
    }

    @Override
    public OrderReader reader(SecuredShop shop, Map<String, String> settings) throws IOException {
        return start(shop.forLibrdkafka(settings), "consume", SecuredShop.TOPIC);
    }

    private PacedProcess start(Map<String, String> settings, String... arguments) throws IOException {
        var command = new ArrayList<>(List.of(program.toString()));
        command.addAll(List.of(arguments));
        settings.forEach((key, value) -> command.add(key + "=" + value));
        return new PacedProcess(
                TestProcesses.start(new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT)));
    }

    private record PacedProcess(Process process) implements OrderWriter, OrderReader {
        @Override
        public long[] write(OrderSchedule schedule) throws IOException {
            return ask(schedule.first(), schedule.step(), schedule.end(), schedule.perSecond(), schedule.partitions());
        }

        @Override
        public long read(int count) throws IOException {
            return ask(count, PATIENCE_MS)[0];
        }

        private long[] ask(int... numbers) throws IOException {
            var line = IntStream.of(numbers).mapToObj(Integer::toString).collect(Collectors.joining(" ", "", "\n"));
            process.outputWriter(UTF_8).append(line).flush();
            var answer = process.inputReader(UTF_8).readLine();
            if (answer == null) {
                throw new IOException("A client of librdkafka has failed, see above.");
            }
            return Stream.of(answer.split(" ")).mapToLong(Long::parseLong).toArray();
        }

        @Override
        public long pid() {
            return process.pid();
        }

        @Override
        public void close() {
            process.destroyForcibly();
        }
    }
}
