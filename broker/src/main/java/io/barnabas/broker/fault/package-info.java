/**
 * Lets requests fail by rules, for the tests of applications. {@link io.barnabas.broker.fault.FaultInjector} is the
 * entrance. See decisions/0078.
 */
package io.barnabas.broker.fault;
