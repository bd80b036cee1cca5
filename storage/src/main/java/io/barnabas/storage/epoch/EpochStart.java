package io.barnabas.storage.epoch;

/** A leader epoch and its first offset. */
public record EpochStart(int epoch, long offset) {}
