package io.barnabas.broker.tool.terminal;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The command lines of the processes that may have started a command. */
class JobControlTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "bash",
                "-zsh",
                "-/bin/tcsh",
                "/bin/sh ",
                "/bin/zsh -il",
                "/opt/homebrew/bin/fish --login",
                "/usr/bin/bash --init-file /editor/integration.sh",
                "/bin/bash --rcfile /editor/rc -i",
                "-zsh -g --no_rcs",
                "bash -o vi",
                "-su",
                "fish --init-command greet"
            })
    void aPersonTypesAtThese(String line) {
        assertTrue(JobControl.isInteractiveShell(line.replace(' ', '\0')));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "bash clean.sh",
                "/bin/bash -i /opt/sh",
                "bash -lic barnabas",
                "bash --rcfile rc clean.sh",
                "bash -o vi clean.sh",
                "bash -- -clean.sh",
                "fish --command=barnabas",
                "fish --comm=barnabas",
                "su",
                "sh -s",
                "sh -m",
                "sudo bash",
                "/sbin/docker-init -- barnabas",
                "ssh",
                "pwsh"
            })
    void theseMayRunAScript(String line) {
        assertFalse(JobControl.isInteractiveShell(line.replace(' ', '\0')));
    }
}
