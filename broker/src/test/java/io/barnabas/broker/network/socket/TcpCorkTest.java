package io.barnabas.broker.network.socket;

import java.io.File;
import java.util.ArrayList;
import java.util.List;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.DefaultChannelConfig;
import io.netty.channel.DefaultFileRegion;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class TcpCorkTest {
    private final List<String> calls = new ArrayList<>();

    private final class Socket extends EmbeddedChannel {
        @Override
        public ChannelConfig config() {
            return new DefaultChannelConfig(this) {
                @Override
                public <T> boolean setOption(ChannelOption<T> option, T value) {
                    return calls.add("cork " + value);
                }
            };
        }
    }

    private final class Flushes extends ChannelOutboundHandlerAdapter {
        @Override
        public void flush(ChannelHandlerContext context) {
            calls.add("flush");
            context.flush();
        }
    }

    @Test
    void onlySeveralPiecesWithAFileAreCorked() {
        var socket = new Socket();
        socket.pipeline().addLast(new Flushes(), new TcpCork());

        socket.writeOutbound(Unpooled.buffer(1), new DefaultFileRegion(new File("unread"), 0, 1));
        assertEquals(List.of("cork true", "flush", "cork false"), calls);

        calls.clear();
        socket.writeOutbound(Unpooled.buffer(1), Unpooled.buffer(1));
        socket.writeOutbound(new DefaultFileRegion(new File("unread"), 0, 1));
        assertEquals(List.of("flush", "flush"), calls);
        socket.finishAndReleaseAll();
    }
}
