/**
 * What this node tells the controller about itself: its registration, its heartbeats and the state of its disks.
 */
package io.barnabas.broker.controlplane.lifecycle;
