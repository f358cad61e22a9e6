package io.covey.broker.capacity;

import io.covey.bucket.model.GroupDeclaration;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.model.QuotaReason;
import io.covey.protocol.topic.Namespace;

/**
 * The queue for which a publish is rejected.
 *
 * @param limit the limit of which it exceeds its fair share, or the empty string if it has reached its own limit
 */
record Blocker(QueueName queue, String limit) {
    QuotaReason reason() {
        return limit.isEmpty() ? QuotaReason.QUEUE : QuotaReason.BACKLOG;
    }

    /** Describes the cause. A client of a tenant learns only the names within that tenant [tenant isolation]. */
    String describeTo(String publisher) {
        String tenant = Namespace.tenantOf(publisher);
        String lettersOf = queue.group() ? null : GroupDeclaration.groupOfDeadLetters(queue.name());
        String subject;
        if (lettersOf != null && (tenant.isEmpty() || tenant.equals(Namespace.tenantOf(lettersOf)))) {
            subject = "the dead-letter queue of the group '"
                    + (tenant.isEmpty() ? lettersOf : Namespace.local(lettersOf)) + "'";
        } else if (tenant.isEmpty()) {
            subject = subject(queue.printable());
        } else if (tenant.equals(Namespace.tenantOf(queue.name()))) {
            subject = subject(Namespace.local(queue.printable()));
        } else {
            subject = "the queue of a subscriber outside the tenant";
        }
        return subject + (limit.isEmpty() ? " is full" : " is above its fair share of " + limit);
    }

    private String subject(String name) {
        if (queue.isBroadcastLog()) {
            return "the backlog of the offline subscribers to '" + name + "'";
        }
        return "the queue of the " + (queue.group() ? "group '" : "client '") + name + "'";
    }
}
