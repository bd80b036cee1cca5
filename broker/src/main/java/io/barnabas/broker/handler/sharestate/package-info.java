/** The APIs with which brokers reach the share coordinator of another broker. */
package io.barnabas.broker.handler.sharestate;
