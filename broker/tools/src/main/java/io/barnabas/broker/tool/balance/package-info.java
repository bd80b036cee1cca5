/** The commands that move replicas: they show a plan, submit a job to the controller, and watch it. */
package io.barnabas.broker.tool.balance;
