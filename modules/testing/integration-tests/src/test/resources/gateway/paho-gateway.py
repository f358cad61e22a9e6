# A gateway with Eclipse Paho's client for Python; see OrdinarySetUpsTest.
import sys

import paho.mqtt.client as mqtt

port, client_id, user, password, filters, topics = sys.argv[1:]


def received(client, userdata, message):
    for topic in topics.split(",") if message.topic == "plant/start" else []:
        client.publish(topic, "x", 1)
    client.publish(f"state/{client_id}/got/{message.topic}", "x", 1)


forms = [mqtt.CallbackAPIVersion.VERSION2] if hasattr(mqtt, "CallbackAPIVersion") else []
client = mqtt.Client(*forms, client_id=client_id, clean_session=False)
client.username_pw_set(user, password)
client.will_set(f"state/{client_id}/will", "offline", 1)
client.on_connect = lambda *ignored: client.subscribe([(each, 1) for each in filters.split(",")])
client.on_message = received
client.connect("127.0.0.1", int(port))
client.loop_forever()
