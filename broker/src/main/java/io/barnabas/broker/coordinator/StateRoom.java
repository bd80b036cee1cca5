package io.barnabas.broker.coordinator;

/** One shard's access to a part of the heap that all shards of the broker share. Bytes are counted by {@link StateOwners}. */
public interface StateRoom {
    /** Admits everything and counts nothing. */
    StateRoom UNLIMITED = new StateRoom() {
        @Override
        public boolean admits(int owner, long bytes, boolean isNew) {
            return true;
        }

        @Override
        public String refuse(int owner, String name) {
            throw new IllegalStateException("Nothing is refused without a limit");
        }

        @Override
        public void add(int owner, long bytes) {}
    };

    /** Whether an owner may add so much. {@code isNew} is false for a group or a transactional id that exists. */
    boolean admits(int owner, long bytes, boolean isNew);

    /** Reports that the owner with this name was not admitted. Returns the message for the client. */
    String refuse(int owner, String name);

    /** Counts bytes whether or not they fit. Negative bytes give back. */
    void add(int owner, long bytes);
}
