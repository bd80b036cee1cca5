package io.barnabas.broker.network.socket;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.ChannelOption;

/**
 * The sizes of a socket's buffers. A size that is not positive is left to the kernel, which lets the buffer grow with
 * the distance and the speed of the other side. The sizes are set before the TCP handshake, which fixes the largest
 * window.
 */
public record SocketBuffers(int sendBytes, int receiveBytes) {
    public static final int KERNELS_CHOICE = -1;
    public static final SocketBuffers OF_KERNEL = new SocketBuffers(KERNELS_CHOICE, KERNELS_CHOICE);

    public ServerBootstrap applyTo(ServerBootstrap listener) {
        if (sendBytes > 0) {
            listener.childOption(ChannelOption.SO_SNDBUF, sendBytes);
        }
        if (receiveBytes > 0) {
            // Connections inherit it from the listening socket.
            listener.option(ChannelOption.SO_RCVBUF, receiveBytes);
        }
        return listener;
    }

    public Bootstrap applyTo(Bootstrap client) {
        if (sendBytes > 0) {
            client.option(ChannelOption.SO_SNDBUF, sendBytes);
        }
        if (receiveBytes > 0) {
            client.option(ChannelOption.SO_RCVBUF, receiveBytes);
        }
        return client;
    }
}
