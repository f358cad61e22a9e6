package io.covey.cli.operator;

import io.covey.api.ChangeStatus;
import io.covey.api.ConfigurationApi;
import io.covey.api.ConfigurationApi.ResetRequest;
import io.covey.api.ConfigurationApi.SettingsChanged;
import io.covey.api.confirm.ChangeConfirmation;
import io.covey.cli.rest.ApiResponse;
import java.time.Duration;
import java.util.List;

/** The base class of commands that read or change the cluster's administrative state. */
abstract class AdminCommand extends OperatorCommand {
    static final Duration IMPORT_TIMEOUT = Duration.ofMinutes(2);

    /** Longer than a node takes to report that the state is unavailable. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @Override
    protected Duration timeout() {
        return TIMEOUT;
    }

    /** Prints the result of a change, and the nodes that have not applied it. Returns the exit status. */
    int report(ApiResponse<?> response, ChangeStatus status, String done) {
        print(response, done);
        return reportSkippedNodes(status);
    }

    /** Prints the result of a change whose response has only its status. Returns the exit status. */
    int report(ApiResponse<ChangeStatus> response, String done) {
        return report(response, response.value(), done);
    }

    /** Removes the runtime override of a key or section. Returns the exit status. */
    int resetOverride(String key, ChangeConfirmation confirmation) throws InterruptedException {
        ApiResponse<SettingsChanged> response =
                client().send(ConfigurationApi.RESET, new ResetRequest(key, confirmation));
        return report(response, response.value().status(), "reset " + key);
    }

    static List<String> nonEmpty(List<String> values) {
        return values.stream().filter(value -> !value.isBlank()).toList();
    }

    /** Prints the outcome of pausing or resuming a sink or a source. Returns the exit status. */
    final int reportPause(ApiResponse<SettingsChanged> response, String name, boolean pause) {
        int status = reportSkippedNodes(response.value().status());
        if (json()) {
            System.out.println(response.text());
        } else {
            System.out.println(name
                    + (pause ? " paused" : " resumed")
                    + (status == 0 ? "" : " on some nodes only")
                    + (response.value().status().survivesRestart() ? "" : "; a node loses this when it restarts"));
        }
        return status;
    }
}
