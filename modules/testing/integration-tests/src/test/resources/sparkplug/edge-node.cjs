// An edge node with one device, on Eclipse Tahu's client. It publishes its births again for each rebirth command.
const {newClient} = require('sparkplug-client');

const client = newClient({
  serverUrl: process.argv[2], groupId: 'plant', edgeNode: 'line-1', clientId: 'line-1', version: 'spBv1.0',
  username: 'edge', password: 'unchecked',
});
let births = 0;

function publishBirths() {
  births++;
  client.publishNodeBirth({timestamp: Date.now(), metrics: [{name: 'births', type: 'Int32', value: births}]});
  client.publishDeviceBirth('press', {timestamp: 1_700_000_000_000, metrics: [
    {name: 'births', type: 'Int32', value: births},
    {name: 'offset', type: 'Int16', value: -7},
    {name: 'oil/temperature', type: 'Float', value: 21.1},
    {name: 'running', type: 'Boolean', value: true},
    {name: 'operator', type: 'String', value: '车间'},
    {name: 'limits', type: 'DataSet', value: {numOfColumns: 2, columns: ['name', 'max'], types: ['String', 'Double'], rows: [['oil', 80.5]]}},
  ]});
}

client.on('birth', publishBirths);
client.on('ncmd', publishBirths);
