package io.barnabas.broker.coordinator.group;

import java.util.function.LongSupplier;

import io.barnabas.broker.coordinator.StateRoom;
import io.barnabas.broker.coordinator.group.state.GroupAccounts;

/** Admits each request that needs at most so many bytes. */
record FreeBytes(LongSupplier bytes) implements StateRoom {
    static GroupAccounts accounts(LongSupplier bytes) {
        return new GroupAccounts(new FreeBytes(bytes), new FreeBytes(bytes));
    }

    @Override
    public boolean admits(int owner, long needed, boolean isNew) {
        return needed <= bytes.getAsLong();
    }

    @Override
    public String refuse(int owner, String name) {
        return "No memory for " + name;
    }

    @Override
    public void add(int owner, long added) {}
}
