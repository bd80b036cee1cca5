package io.barnabas.compat.bench;

import java.io.Closeable;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The producers and consumers of {@link ProductionMix} from one client library. The key of a record is its number. */
interface OrderClients {
    /** How long a record may take until it counts as lost. */
    int PATIENCE_MS = 120_000;

    OrderWriter writer(SecuredShop shop, Map<String, String> settings) throws IOException;

    OrderReader reader(SecuredShop shop, Map<String, String> settings) throws IOException;

    /** A client, which stays connected between its runs. */
    interface OrderClient extends Closeable {
        /** The process in which it runs. */
        long pid();
    }

    interface OrderWriter extends OrderClient {
        /** Returns the nanoseconds from the planned time of each record to its acknowledgement. Throws if one has none. */
        long[] write(OrderSchedule schedule) throws Exception;
    }

    interface OrderReader extends OrderClient {
        /** Reads the next records, and returns the sum of their keys. Throws if they do not arrive. */
        long read(int count) throws IOException;
    }

    /**
     * The share of one producer: the numbers {@code first}, {@code first + step} and so on, below {@code end}.
     *
     * @param perSecond the rate of all producers together
     * @param partitions each record goes to a random partition below this
     */
    record OrderSchedule(int first, int step, int end, int perSecond, int partitions) {
        /** In whole milliseconds, because a producer that woke up for every record would take the brokers' cores. */
        long dueNanos(int number) {
            return TimeUnit.MILLISECONDS.toNanos(number * 1000L / perSecond);
        }
    }
}
