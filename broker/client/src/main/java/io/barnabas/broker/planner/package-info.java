/**
 * Plans where replicas should be, without I/O, clock or randomness. {@link io.barnabas.broker.planner.ReassignmentPlanner}
 * turns a {@link io.barnabas.broker.planner.ClusterLayout} into a {@link io.barnabas.broker.planner.ReassignmentPlan}.
 *
 * <h2>Stages</h2>
 *
 * The planner copies the layout into a {@code PlannedCluster} of {@code PlannedBroker}s and {@code PlannedPartition}s, and changes the copy.
 * The difference at the end is the plan. A balance has these stages:
 *
 * <ol>
 *   <li>{@code BrokerEvacuation} empties leaving brokers, and {@code DiskRelief} relieves filling disks.
 *   <li>{@code RackSpread} puts the replicas of each partition into different racks.
 *   <li>{@code EvenCounts} evens out the replicas. {@code DirectSteps} does the bulk, {@code BrokerCycles} finds the
 *       steps that help only together, and {@code FewerMoves} looks for the same counts with fewer moves.
 *   <li>{@code LeaderBalancer} evens out the preferred leaders, with {@code EvenCounts} again. Where that takes copies,
 *       {@code FewerTrades} looks for a placement that needs fewer.
 *   <li>{@code ByteSwaps} swaps large replicas for small ones.
 * </ol>
 *
 * <h2>Terms</h2>
 *
 * <ul>
 *   <li>A <b>movable</b> is what gets evened out: a {@code PlannedReplica}, or the {@code PreferredLeadership} of a partition.
 *   <li>A <b>group</b> is a set of movables that should be even by itself: the replicas of one topic, or all leaders.
 *   <li>A <b>bucket</b> holds the movables of one group on one broker. Its size is a <b>count</b>, and the sum of a
 *       broker's counts is its <b>total</b>. A {@code MovableCounts} keeps them.
 *   <li>An <b>open</b> broker takes replicas. A <b>loose</b> replica may move just to even things out.
 *   <li>A <b>step</b> sends a movable to another broker in the copy. A <b>move</b> is a difference from the layout, so
 *       several steps of one movable make at most one. The <b>price</b> of a step is the number of moves that it adds.
 *   <li>A <b>route</b> passes movables of one group from broker to broker, so that only the counts at its ends change.
 *   <li>A <b>look</b> is the unit of work that a {@code SearchBudget} counts, in place of time.
 * </ul>
 */
package io.barnabas.broker.planner;
