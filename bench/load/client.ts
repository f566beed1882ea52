/** One connection that sends requests from templates, over HTTP/1.1 or gRPC. */
import { Connection, type HttpResponse } from './connection.ts';
import { GrpcConnection } from './grpc-connection.ts';
import { filled, type RequestTemplate, requestText, type Values } from './plan.ts';

export interface Client {
  send(template: RequestTemplate, values: Values): Promise<HttpResponse>;
  close(): void;
}

/** @param method that of the requests, which decides the protocol */
export async function openClient(port: number, { method, ca }: Pick<RequestTemplate, 'method' | 'ca'>): Promise<Client> {
  if (method === 'gRPC') {
    const connection = await GrpcConnection.open(port);
    return {
      send: async ({ path, headers, body = '' }, values) =>
        connection.send({
          path,
          headers: Object.fromEntries(Object.entries(headers).map(([name, text]) => [name, filled(text, values)])),
          body: filled(body, values),
        }),
      close: () => connection.close(),
    };
  }
  const connection = await Connection.open(port, ca);
  const texts = new WeakMap<RequestTemplate, string>();
  return {
    send: async (template, values) => {
      const text = texts.get(template) ?? requestText(template, port);
      texts.set(template, text);
      return connection.send(filled(text, values));
    },
    close: () => connection.close(),
  };
}

/** Whether a request has succeeded. etcd also reports success for a read that finds nothing. */
export function hasSucceeded({ responseBytesMin = 0 }: RequestTemplate, { status, body }: HttpResponse): boolean {
  return status < 400 && body.length >= responseBytesMin;
}

/** @throws Error unless the request succeeds */
export async function sendChecked(client: Client, template: RequestTemplate, values: Values = { n: 0, serial: 0 }): Promise<HttpResponse> {
  const response = await client.send(template, values);
  if (!hasSucceeded(template, response)) throw new Error(`${template.path} returned ${response.status}: ${response.body.slice(0, 300)}`);
  return response;
}
