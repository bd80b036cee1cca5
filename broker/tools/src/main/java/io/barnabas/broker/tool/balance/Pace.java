package io.barnabas.broker.tool.balance;

/**
 * The times and limits of a command that moves replicas.
 *
 * @param pollMs the longest time between two looks at the moves
 * @param beatMs how often a command shows that it is alive
 * @param silentMs after this time without such a sign, another command takes over
 * @param stuckMs after this time without progress, the user learns the reason
 * @param returnMs how long to wait for a broker that went down, before going on without it
 * @param portionMoves how many moves run at once
 * @param portionBytes how much one broker copies in a portion, unless one partition is larger
 */
record Pace(int pollMs, int beatMs, int silentMs, int stuckMs, int returnMs, int portionMoves, long portionBytes) {
    static final Pace USUAL = new Pace(500, 3_000, 20_000, 5_000, 60_000, 50, 4L << 30);
}
