// A rule over a range: bookings of a room never overlap. A guard key represents the range. Run quickstart.ts first.
import { Ledgerline } from '@ledgerline/client';

const url = process.env.LEDGERLINE_URL ?? 'ledgerline://127.0.0.1:7401,127.0.0.1:7402';
const ledger = await Ledgerline.connect(url);

function book(key: string, request: { from: number; to: number }) {
  return ledger.transact({ type: 'room-booking.v1', key, request }, async (decision): Promise<string> => {
    await decision.get('rooms/7'); // first the guard
    for await (const { value } of ledger.state().range({ prefix: 'bookings/7/' })) {
      const other = JSON.parse(new TextDecoder().decode(value));
      if (other.from < request.to && request.from < other.to) decision.refuse('taken');
    }
    decision.put('rooms/7', key); // every writer of the range puts the guard
    decision.put(`bookings/7/${key}`, JSON.stringify(request));
    decision.transfer({ from: 'alice', to: 'shop', amount: 100n });
    return 'booked';
  });
}

const results = await Promise.all([9, 10, 14].map((hour) => book(`meeting-${hour}`, { from: hour, to: hour + 2 })));
console.log(results.map(({ value }) => value).join(' '));
await ledger.close();
