package io.covey.cli.mosquittodb;

/** The rows of an import's report. */
enum DataKind {
    SESSIONS("sessions"),
    SUBSCRIPTIONS("subscriptions"),
    QUEUED("queued messages"),
    RETAINED("retained messages"),
    UNRELEASED("unreleased QoS 2 publishes");

    final String label;

    DataKind(String label) {
        this.label = label;
    }
}
