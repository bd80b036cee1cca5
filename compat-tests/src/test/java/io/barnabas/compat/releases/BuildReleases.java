package io.barnabas.compat.releases;

import java.io.IOException;

/** Builds all releases before a test has to wait for them. CI runs this while a core is idle. */
final class BuildReleases {
    private BuildReleases() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        for (var release : Released.values()) {
            var build = release.build();
            System.out.println("Release " + release + " is in " + build.distribution());
        }
    }
}
