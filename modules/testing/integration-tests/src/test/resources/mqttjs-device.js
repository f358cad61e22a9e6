// A device with MQTT.js, under Node.js and in a browser; see DeviceDayTest.
'use strict';

function live(mqtt, url, name, picture) {
  const home = `home/${name}`;
  const client = mqtt.connect(url, {
    clientId: name,
    clean: false,
    will: { topic: `${home}/status`, payload: 'offline', qos: 1, retain: true },
  });
  client.on('error', () => {}); // It connects again by itself.
  client.on('message', (topic, order) => client.publish(`${home}/done`, order, { qos: 1 }));
  client.once('connect', () => {
    client.publish(`${home}/status`, 'online', { qos: 1, retain: true });
    client.subscribe(`${home}/do`, { qos: 1 });
    client.publish(`${home}/do`, 'check yourself', { qos: 1 });
    for (const qos of [0, 1, 2]) {
      client.publish(`${home}/picture/${qos}`, picture, { qos });
    }
  });
}

if (typeof window === 'undefined') {
  const path = require('node:path');
  const [host, port, name, picture] = process.argv.slice(2);
  const mqtt = require(path.join(process.cwd(), 'node_modules', 'mqtt'));
  live(mqtt, `mqtt://${host}:${port}`, name, require('node:fs').readFileSync(picture));
}
