package io.barnabas.broker.shard;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.coordinator.StateRoom;
import io.barnabas.broker.text.TerminalEscapes;
import io.barnabas.storage.runtime.StatePool;

/** What one shard holds of its coordinator's pools. All of it is given back when the shard is closed. Worker only. */
public final class ShardMemory {
    private static final int SHOWN_CHARS = 200;

    private final List<Room> rooms = new ArrayList<>(2);
    private long heldBytes;
    private boolean isReleased;

    /** Opens the shard's access to a pool. */
    public StateRoom roomIn(StatePool pool) {
        var room = new Room(pool);
        rooms.add(room);
        return room;
    }

    long heldBytes() {
        return heldBytes;
    }

    void release() {
        isReleased = true;
        heldBytes = 0;
        for (var room : rooms) {
            room.bytesByOwner.forEach((owner, bytes) -> room.pool.add(owner, -bytes));
            room.bytesByOwner.clear();
        }
    }

    private final class Room implements StateRoom {
        private final StatePool pool;
        private final Map<Integer, Long> bytesByOwner = new HashMap<>();

        Room(StatePool pool) {
            this.pool = pool;
        }

        @Override
        public boolean admits(int owner, long bytes, boolean isNew) {
            return pool.admits(owner, bytes, isNew);
        }

        @Override
        public String refuse(int owner, String name) {
            return pool.refuse(
                    owner,
                    TerminalEscapes.name(name.length() > SHOWN_CHARS ? name.substring(0, SHOWN_CHARS) + "..." : name));
        }

        @Override
        public void add(int owner, long bytes) {
            if (bytes != 0 && !isReleased) {
                heldBytes += bytes;
                bytesByOwner.merge(owner, bytes, (held, more) -> held + more == 0 ? null : held + more);
                pool.add(owner, bytes);
            }
        }
    }
}
