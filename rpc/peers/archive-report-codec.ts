// Converts `ArchiveReport` between the wire format of peer.proto and the domain type, and validates what it reads.

import type { ledgerline } from '#gen/peer.js';
import type { ArchiveReport, ChunkEnd } from '../../consensus/ports/archive.ts';
import { readDigest, readInteger } from './wire-numbers.ts';

type WireReport = ledgerline.peer.v1.ArchiveReport.$Properties;
type WireChunkEnd = ledgerline.peer.v1.ChunkEnd.$Properties;

export function wireArchiveReportOf(report: ArchiveReport): WireReport {
  const { url, knownUrls, firstIndex, end, verified } = report;
  return {
    url,
    knownUrls: [...knownUrls],
    firstIndex,
    ...(end && { end: wireChunkEndOf(end) }),
    ...(verified && { verifiedFrom: verified.from, verifiedEnd: wireChunkEndOf(verified.end) }),
    uploading: report.isUploading,
    verifying: report.isVerifying,
    failing: report.isFailing,
  };
}

function wireChunkEndOf({ number, last }: ChunkEnd): WireChunkEnd {
  return { number, index: last.index, term: last.term, nextOffset: last.nextOffset, digest: last.digest };
}

/** Throws `ProtocolError`. */
export function readArchiveReport(report: WireReport): ArchiveReport {
  const { end, verifiedFrom, verifiedEnd } = report;
  return {
    url: report.url ?? '',
    knownUrls: report.knownUrls ?? [],
    firstIndex: readInteger(report.firstIndex, 1, 'first_index'),
    end: end ? readChunkEnd(end) : undefined,
    verified: verifiedEnd ? { from: readInteger(verifiedFrom, 1, 'verified_from'), end: readChunkEnd(verifiedEnd) } : undefined,
    isUploading: report.uploading === true,
    isVerifying: report.verifying === true,
    isFailing: report.failing === true,
  };
}

function readChunkEnd(end: WireChunkEnd): ChunkEnd {
  return {
    number: readInteger(end.number, 1, 'number'),
    last: {
      index: readInteger(end.index, 1, 'index'),
      term: readInteger(end.term, 0, 'term'),
      nextOffset: readInteger(end.nextOffset, 1, 'next_offset'),
      digest: readDigest(end.digest, 'digest'),
    },
  };
}
