'use client';

import { type ReactElement, useEffect, useEffectEvent, useRef } from 'react';
import uPlot from 'uplot';
import 'uplot/dist/uPlot.min.css';
import type { Series } from '../shell/live/lag-series.ts';
import { formatNumber } from '../ui/format.ts';
import { latencyText } from '../../lib/kernel/duration-text.ts';

export interface LagPlotProps {
  readonly label: string;
  readonly series: Series;
  readonly unit: string;
  /** Time at the right edge, labelled "now", in seconds since 1970. */
  readonly endS: number;
  readonly spanS: number;
}

const HEIGHT_PX = 168;
/** Dash patterns, so that lines differ not only in colour. */
const DASHES: readonly (readonly number[])[] = [[], [7, 4], [2, 3], [10, 3, 2, 3], [4, 2]];

/**
 * Line chart with one line per node. It is drawn on a canvas, which screen readers cannot read, so its text and its table are beside it.
 */
export function LagPlot({ label, series, unit, endS, spanS }: LagPlotProps): ReactElement {
  const box = useRef<HTMLElement>(null);
  const plot = useRef<uPlot | null>(null);
  const nodes = [...series.values.keys()].join(' ');

  const createPlot = useEffectEvent((element: HTMLElement, names: readonly string[]): uPlot => {
    const style = getComputedStyle(element);
    const colour = (name: string): string => style.getPropertyValue(name).trim();
    const axis = {
      stroke: colour('--ink-faint'),
      grid: { stroke: colour('--line'), width: 1 },
      ticks: { show: false },
      font: `11px ${style.fontFamily}`,
    };
    return new uPlot(
      {
        width: element.clientWidth,
        height: HEIGHT_PX,
        legend: { show: false },
        cursor: { y: false, points: { show: false } },
        scales: { x: { time: false, range: [-spanS, 0] }, y: { range: (_plot, _min, max) => [0, Math.max(4, max * 1.15)] } },
        axes: [
          {
            ...axis,
            size: 28,
            splits: () => minuteTicks(spanS),
            values: (_plot, ticks) => ticks.map((tick) => minutesAgoLabel(-tick / 60)),
          },
          { ...axis, size: 52, values: (_plot, ticks) => ticks.map((tick) => tickLabel(tick, unit)) },
        ],
        series: [
          {},
          ...names.map((node, at) => ({
            label: node,
            stroke: colour(`--series-${(at % 5) + 1}`),
            width: 2,
            dash: [...(DASHES[at % DASHES.length] ?? [])],
            points: { show: false },
          })),
        ],
      },
      dataOf(series, endS),
      element,
    );
  });

  // The plot is created again for other nodes and after a change of theme, because a canvas cannot use CSS classes.
  useEffect(() => {
    const element = box.current;
    if (element === null) return;
    const recreatePlot = (): void => {
      plot.current?.destroy();
      plot.current = createPlot(element, nodes.split(' '));
    };
    recreatePlot();
    const themeObserver = new MutationObserver(recreatePlot);
    themeObserver.observe(document.documentElement, { attributes: true, attributeFilter: ['class'] });
    const resizeObserver = new ResizeObserver(() => plot.current?.setSize({ width: element.clientWidth, height: HEIGHT_PX }));
    resizeObserver.observe(element);
    return () => {
      themeObserver.disconnect();
      resizeObserver.disconnect();
      plot.current?.destroy();
      plot.current = null;
    };
  }, [nodes]);

  useEffect(() => {
    const current = plot.current;
    if (current === null) return;
    current.setData(dataOf(series, endS));
  }, [series, endS]);

  return <figure ref={box} aria-label={label} className="h-[168px] w-full min-w-0" />;
}

/** Returns every full minute of the span, in seconds before now. */
function minuteTicks(spanS: number): number[] {
  return Array.from({ length: Math.floor(spanS / 60) + 1 }, (_, at) => -spanS + at * 60);
}

function dataOf({ times, values }: Series, endS: number): uPlot.AlignedData {
  return [times.map((time) => time - endS), ...[...values.values()].map((column) => column as (number | null)[])];
}

function minutesAgoLabel(minutes: number): string {
  return minutes === 0 ? 'now' : `−${formatNumber(minutes)} min`;
}

/** Formats an axis label, which has no room for many digits. */
function tickLabel(n: number, unit: string): string {
  return unit !== '' ? latencyText(n) : n < 1000 ? `${n}` : `${n / 1000} k`;
}
