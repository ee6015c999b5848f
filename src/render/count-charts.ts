/** Charts of counts as SVG text, drawn with d3 on a virtual document. */

/// <reference path="./d3-node.d.ts" />

import type { D3Node, Selection } from 'd3-node'
import { CHARACTER_WIDTH, CHART_WIDTH, thingClass } from './chart-style.ts'
import { grouped } from './figures.ts'

export interface Charts {
  /** Horizontal bars, one per name, in the given order. */
  bars(title: string, counts: readonly (readonly [name: string, count: number])[]): string
  /** Vertical bars over a logarithmic scale of values. */
  histogram(title: string, bars: readonly HistogramBar[]): string
}

interface HistogramBar {
  readonly from: number
  readonly to: number
  readonly count: number
}

/** Returns the chart functions. d3-node is slow to load, so only this call imports it. */
export async function loadCharts(): Promise<Charts> {
  const { D3Node } = await import('d3-node')
  const newNode = () => new D3Node()
  return { bars: drawBars(newNode), histogram: drawHistogram(newNode) }
}

const ROW_HEIGHT = 22
const BOTTOM = 24

function drawBars(newNode: () => D3Node): Charts['bars'] {
  return (title, counts) => {
    const node = newNode()
    const left = Math.max(0, ...counts.map(([name]) => name.length)) * CHARACTER_WIDTH + 8
    const right = CHART_WIDTH - String(Math.max(0, ...counts.map(([, count]) => count))).length * CHARACTER_WIDTH - 12
    const height = counts.length * ROW_HEIGHT + 4
    const svg = newPicture(node, title, height)
    const most = Math.max(1, ...counts.map(([, count]) => count))
    const x = node.d3.scaleLinear().domain([0, most]).range([left, right])
    for (const [row, [name, count]] of counts.entries()) {
      const middle = row * ROW_HEIGHT + ROW_HEIGHT / 2
      const bar = svg
        .append('rect')
        .attr('class', `bar ${thingClass(0)}`)
        .attr('fill', 'currentColor')
      bar
        .attr('x', left)
        .attr('y', middle - 7)
        .attr('width', Math.max(1, x(count) - left))
        .attr('height', 14)
      write(svg, name, left - 6, middle + 4).attr('text-anchor', 'end')
      write(svg, grouped(count), x(count) + 5, middle + 4)
    }
    return node.svgString()
  }
}

const HISTOGRAM_HEIGHT = 220

function drawHistogram(newNode: () => D3Node): Charts['histogram'] {
  return (title, bars) => {
    const node = newNode()
    const svg = newPicture(node, title, HISTOGRAM_HEIGHT)
    const most = Math.max(1, ...bars.map(({ count }) => count))
    const bottom = HISTOGRAM_HEIGHT - BOTTOM
    const left = String(most).length * CHARACTER_WIDTH + 18
    const y = node.d3.scaleLinear().domain([0, most]).range([bottom, 10]).nice()
    const names = bars.map(({ from }) => grouped(from))
    const x = node.d3
      .scaleBand()
      .domain(names)
      .range([left, CHART_WIDTH - 10])
      .padding(0.08)
    for (const { from, to, count } of bars) {
      const bar = svg
        .append('rect')
        .attr('class', `bar ${thingClass(0)}`)
        .attr('fill', 'currentColor')
      bar.attr('x', x(grouped(from)) ?? 0).attr('width', x.bandwidth())
      bar.attr('y', y(count)).attr('height', bottom - y(count))
      bar.append('title').text(`${count} runs of ${from} to ${to - 1} events`)
    }
    svg
      .append('g')
      .attr('transform', `translate(${left},0)`)
      .call(node.d3.axisLeft(y).ticks(Math.min(5, most), 'd').tickSize(4))
    const every = Math.max(1, Math.ceil(names.length / 5))
    const shown = names.filter((_, index) => index % every === 0)
    const axis = node.d3.axisBottom(x).tickValues(shown).tickSize(4)
    svg.append('g').attr('transform', `translate(0,${bottom})`).call(axis)
    return node.svgString()
  }
}

function newPicture(node: D3Node, title: string, height: number): Selection {
  const viewBox = `0 0 ${CHART_WIDTH} ${height}`
  return node.createSVG(CHART_WIDTH, height, { role: 'img', 'aria-label': title, viewBox })
}

function write(svg: Selection, text: string, x: number, y: number): Selection {
  const element = svg.append('text').attr('x', x).attr('y', y).attr('fill', 'currentColor')
  element.text(text)
  return element
}
