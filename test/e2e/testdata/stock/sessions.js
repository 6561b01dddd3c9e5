// rhea, an AMQP 1.0 client, with the addresses of RabbitMQ 3: `node sessions.js receiver` or `node sessions.js sender`.
const container = require('rhea');

const broker = new URL(process.env.AMQP_URL);
const report = (what, id) => console.log(what, id, Date.now());
const queue = { address: '/queue/sessions', durable: 2 };

const connection = container.connect({
  host: broker.hostname, port: 5672, hostname: `vhost:${broker.pathname.slice(1)}`, username: broker.username, password: broker.password,
});
if (process.argv[2] === 'receiver') {
  connection.open_receiver({ source: queue }).on('message', ({ message }) => report('received', message.body));
} else {
  const sender = connection.open_sender({ target: queue });
  sender.on('accepted', ({ delivery }) => report('sent', delivery.tag.toString()));
  setInterval(() => {
    const id = `sessions#${Date.now()}`;
    if (sender.sendable()) sender.send({ durable: true, body: id }, Buffer.from(id));
  }, 300);
}
