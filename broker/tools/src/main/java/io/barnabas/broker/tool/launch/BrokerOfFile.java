package io.barnabas.broker.tool.launch;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.tool.process.BrokerProcess;
import io.barnabas.broker.tool.process.NodeSettings;
import io.barnabas.broker.tool.process.RealPaths;
import io.barnabas.storage.checkpoint.MetaProperties;

/** Finds the running broker that a configuration file names. In doubt it finds none. */
final class BrokerOfFile {
    private BrokerOfFile() {}

    /**
     * Returns the brokers that use the directories of the file, or else the one that was started with it.
     *
     * @param here the real path of the current directory
     * @throws CommandRefusedException if there is none, or if the file fits different brokers
     */
    static List<BrokerProcess> find(Path file, Path here, List<BrokerProcess> running) {
        var started =
                running.stream().filter(broker -> broker.wasStartedWith(file)).toList();
        if (!Files.isReadable(file) || Files.isDirectory(file)) {
            if (started.size() == 1) {
                return started;
            }
            throw CommandRefusedException.unreadable(file);
        }
        var settings = NodeSettings.read(file, Map.of());
        // The relative paths in the file of another project say nothing about the brokers of this one.
        var byData = (settings.namesDirectories() ? running : started)
                .stream()
                        .filter(broker -> settings.directories().stream()
                                .anyMatch(dir -> (dir.isAbsolute() || broker.hasFileBeside(file))
                                        && broker.uses(here.resolve(dir).normalize())))
                        .toList();
        var both = byData.stream().filter(started::contains).toList();
        if (!both.isEmpty()) {
            return both;
        }
        if (!byData.isEmpty()) {
            if (started.isEmpty()) {
                return byData;
            }
            throw new CommandRefusedException(file + " names the data of process "
                    + byData.get(0).pid() + ", but process " + started.get(0).pid()
                    + " was started with it. Choose one with --data." + StopCommand.listed(running));
        }
        var named = settings.directoriesFrom(here);
        // If there are data, the file names a broker that has stopped.
        boolean hasData = named.stream().anyMatch(dir -> Files.exists(dir.resolve(MetaProperties.FILE)));
        if (started.size() == 1 && (!hasData || isOfItsProject(file, settings, started.get(0)))) {
            return started;
        }
        throw StopCommand.noneWith(named, running);
    }

    /** Whether the file lies in the working directory of a broker, and names its data from there. */
    private static boolean isOfItsProject(Path file, NodeSettings settings, BrokerProcess broker) {
        return broker.workingDirectory()
                .map(its -> RealPaths.real(file).startsWith(its)
                        && settings.directoriesFrom(its).stream().anyMatch(broker::uses))
                .orElse(settings.directories().stream().noneMatch(Path::isAbsolute));
    }
}
