package io.covey.broker.session;

import io.covey.broker.delivery.DeliveryProgress;
import io.covey.broker.publish.PublishPipeline;
import io.covey.broker.publish.Publisher;
import io.covey.broker.registry.SessionHandle;
import io.covey.broker.shared.GroupMember;
import io.covey.broker.shared.SharedMemberships;
import io.covey.broker.spi.ClientConnection;
import io.covey.broker.subscribe.ConnectionSubscriptions;
import io.covey.broker.subscribe.SubscribingClient;
import io.covey.connection.Connection;

/** Creates the parts of one connection, each with the collaborators that it needs from the shard. */
public interface ConnectionParts {
    DeliveryProgress progress();

    PublishPipeline pipeline(Publisher client, ClientConnection wire);

    SharedMemberships memberships(GroupMember client);

    ConnectionSubscriptions subscriptions(
            SubscribingClient client, PublishPipeline pipeline, SharedMemberships memberships);

    ClientEffects effects(EffectTarget client, WireOutput output, ConnectionSubscriptions own);

    Connection protocol(ClientConnection wire, WireOutput output, PublishPipeline pipeline, ClientEffects effects);

    SessionOpener<?> opener(ShardConnection client, WireOutput output, Connection protocol);

    SessionQueue queue(
            SessionHandle client,
            ConnectionSubscriptions own,
            SharedMemberships memberships,
            Connection protocol,
            DeliveryProgress progress);

    ConnectionTeardown<?> teardown(
            ShardConnection client,
            ConnectionSubscriptions own,
            SharedMemberships memberships,
            SessionQueue queue,
            PublishPipeline pipeline);
}
