package io.barnabas.compat.operation;

import java.io.IOException;
import java.nio.file.Path;
import java.util.regex.Pattern;

import io.barnabas.broker.tool.security.ClientFile;
import io.barnabas.compat.mirror.Guide;
import io.barnabas.harness.FreePorts;
import io.barnabas.storage.testing.S3Server;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs docs/guides/backup.md with {@code bin/barnabas} and a real server for S3. The secured cluster is destroyed while
 * Kafka Streams works.
 */
@Tag("long")
@Timeout(1_200)
@Tag("suite-tiering")
class BackupGuideIT {
    @TempDir
    Path home;

    @AfterEach
    void endNodes() throws IOException {
        Guide.endNodesIn(home);
    }

    private static String localize(String block, S3Server store, int nodes, int port) {
        var local = block.replace("start --secure", "start --secure --nodes " + nodes + " --port " + port)
                .replace("in 1 2 3;", "in $(seq " + nodes + ");");
        for (var setting : store.settings("shop").entrySet()) {
            local = local.replaceAll("(?m)^" + Pattern.quote(setting.getKey()) + "=.*", setting.toString());
        }
        return local;
    }

    @Test
    void noInputIsMissingFromTheOutputOfARestoredCluster() throws Exception {
        runGuide(1, "classic");
    }

    @Test
    void norWithThreeNodesAndAStreamsGroup() throws Exception {
        runGuide(3, "streams");
    }

    private void runGuide(int nodes, String groupProtocol) throws Exception {
        int port = FreePorts.take(20).get(0);
        try (var store = S3Server.start(home.resolve("s3"));
                var guide = new Guide("backup.md", home, block -> localize(block, store, nodes, port))) {
            guide.run("--override-file");
            guide.run("topic create");
            var clientFile = home.resolve("shop.properties");
            var settings = ClientFile.properties(clientFile.toString());
            int backedUp;
            var before = new ShopApplication(clientFile, home.resolve("state-before"), groupProtocol);
            try (before;
                    var orders = new OrderLoad(settings)) {
                ShopChecks.awaitProgress(settings);
                backedUp = orders.acknowledged();
                guide.run("backup --with-users");
                guide.run("--as orders-earlier");
                ShopChecks.awaitProgress(settings);
                guide.run("rm -rf cluster");
            }
            guide.run("barnabas restore\n");
            guide.run("restore --yes");
            guide.assertComplete();

            ShopChecks.assertResumes(clientFile, home.resolve("state-after"), groupProtocol, backedUp);
        }
    }
}
