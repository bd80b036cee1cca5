package io.barnabas.broker.network.http;

import io.barnabas.broker.http.FairThreads;
import io.barnabas.broker.http.HttpRoutes;

/**
 * What a {@link NettyHttpServer} serves.
 *
 * @param name begins the names of the server's threads
 * @param threads run authentications and handlers. The server closes them
 */
public record HttpService(String name, HttpRoutes routes, FairThreads threads, HttpLimits limits) {}
