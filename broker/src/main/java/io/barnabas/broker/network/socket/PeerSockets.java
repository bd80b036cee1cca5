package io.barnabas.broker.network.socket;

import java.net.ConnectException;

import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelOption;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.unix.Errors;
import jdk.net.ExtendedSocketOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What the sockets between nodes need from the operating system. */
public final class PeerSockets {
    private static final Logger LOG = LoggerFactory.getLogger(PeerSockets.class);
    private static final int IDLE_S = 4;
    private static final int BETWEEN_PROBES_S = 2;
    private static final int PROBES = 3;
    /** Netty's native transport puts this before the number of the error. */
    private static final String ERROR_NUMBER = "failed with error(";

    private PeerSockets() {}

    /**
     * Lets the system close a connection whose other end has been silent for ten seconds, instead of two hours. A
     * machine that has lost its power, or a router that has forgotten the connection, closes nothing. The system of the
     * other machine answers the probes, so they do not wake a process, and a paused process keeps its connections.
     */
    public static void detectSilence(Channel channel) {
        var config = channel.config();
        try {
            config.setOption(ChannelOption.SO_KEEPALIVE, true);
            if (channel instanceof EpollSocketChannel) {
                config.setOption(EpollChannelOption.TCP_KEEPIDLE, IDLE_S);
                config.setOption(EpollChannelOption.TCP_KEEPINTVL, BETWEEN_PROBES_S);
                config.setOption(EpollChannelOption.TCP_KEEPCNT, PROBES);
                // There are no probes while sent bytes wait for their acknowledgement.
                config.setOption(EpollChannelOption.TCP_USER_TIMEOUT, (IDLE_S + PROBES * BETWEEN_PROBES_S) * 1_000);
            } else {
                config.setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE), IDLE_S);
                config.setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPINTERVAL), BETWEEN_PROBES_S);
                config.setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPCOUNT), PROBES);
            }
        } catch (ChannelException | NoClassDefFoundError e) {
            // The connection is closed already, or this Java runtime was built without the module jdk.net.
            LOG.debug("The connection {} keeps the system's times for keepalive", channel, e);
        }
    }

    /**
     * Whether an attempt to connect failed because nobody listens at the address. The system's text for an error depends
     * on the locale, so it is not used. The JDK throws ConnectException only for a refusal and for the system's own
     * timeout, which is longer than ours.
     */
    public static boolean isRefusal(Throwable failure) {
        if (!(failure instanceof ConnectException) || failure instanceof ConnectTimeoutException) {
            return false;
        }
        var text = String.valueOf(failure.getMessage());
        return !text.contains(ERROR_NUMBER) || text.contains(ERROR_NUMBER + Errors.ERROR_ECONNREFUSED_NEGATIVE + ")");
    }
}
