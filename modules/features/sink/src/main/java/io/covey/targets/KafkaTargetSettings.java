package io.covey.targets;

import io.covey.config.KafkaSinkKeys;
import io.covey.config.TargetKeys;

/** The validated configuration of a Kafka sink. */
final class KafkaTargetSettings implements TargetFactory {
    final String sink;
    final KafkaEncoder encoder;
    final KafkaClients clients;
    final boolean transactions;
    final String transactionPrefix;

    /** The topic under which positions are stored; used only with transactions. */
    final String positionTopic;

    final int timeoutMillis;
    final int batchRecords;
    final int batchBytes;

    KafkaTargetSettings(SinkSection section) {
        allowOnlyKafkaKeys(section);
        sink = section.name();
        encoder = new KafkaEncoder(section);
        clients = new KafkaClients(section);
        transactions = section.get(KafkaSinkKeys.TRANSACTIONS);
        transactionPrefix = section.get(KafkaSinkKeys.TRANSACTION_PREFIX);
        positionTopic = positionTopic(section, transactions, encoder);
        timeoutMillis = section.timeoutMillis();
        batchRecords = section.get(TargetKeys.BATCH_SIZE);
        batchBytes = section.get(TargetKeys.BATCH_BYTES);
    }

    private static void allowOnlyKafkaKeys(SinkSection section) {
        section.allowOnly(
                TargetKeys.TOPIC,
                TargetKeys.BODY,
                TargetKeys.CA_FILE,
                TargetKeys.CERTIFICATE_FILE,
                TargetKeys.KEY_FILE,
                TargetKeys.KEY_PASSWORD,
                KafkaSinkKeys.SERVERS,
                KafkaSinkKeys.KEY,
                KafkaSinkKeys.TLS,
                KafkaSinkKeys.SASL_MECHANISM,
                KafkaSinkKeys.TRANSACTIONS,
                KafkaSinkKeys.TRANSACTION_PREFIX,
                KafkaSinkKeys.POSITION_TOPIC,
                KafkaSinkKeys.PROPERTIES,
                KafkaSinkKeys.PROPERTIES_FILE);
    }

    private static String positionTopic(SinkSection section, boolean transactions, KafkaEncoder encoder) {
        if (!transactions) {
            section.forbid(KafkaSinkKeys.POSITION_TOPIC, "transactions is true");
            section.forbid(KafkaSinkKeys.TRANSACTION_PREFIX, "transactions is true");
        } else if (!encoder.hasConstantTopic()) {
            section.require(KafkaSinkKeys.POSITION_TOPIC, "an existing topic, because topic has placeholders");
        }
        String topic = section.get(KafkaSinkKeys.POSITION_TOPIC);
        if (!topic.isEmpty() && !KafkaEncoder.isTopicName(topic)) {
            throw section.notAllowed(KafkaSinkKeys.POSITION_TOPIC, KafkaEncoder.TOPIC_SYNTAX);
        }
        return topic.isEmpty() ? section.get(TargetKeys.TOPIC) : topic;
    }

    @Override
    public SinkTarget create() {
        return new KafkaTarget(this);
    }
}
